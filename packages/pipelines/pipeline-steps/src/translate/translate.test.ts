import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { readPipeline } from '@signaldb/pipeline';
import { parse, parseAllDocuments } from 'yaml';
import { outerStepTypes } from '../step-types.ts';
import { pipelineText, StepBench } from '../testing/open-step.ts';
import { translations } from './translate.ts';

async function translate(
  target: keyof typeof translations,
  source: object = { image: 'example', env: { PRICE: '$5' } },
) {
  await using bench = new StepBench();
  bench.write('protos/a.proto', 'import "protos/b.proto";');
  bench.write('protos/b.proto', 'message B {}');
  const processors = [{ id: 'convert', type: 'protobuf', inputs: ['read'], config: { proto_file: 'protos/a.proto' } }];
  const text = pipelineText({ sources: [{ id: 'read', ...source }], processors });
  return translations[target]({
    path: join(bench.dir, "it's.yaml"),
    text,
    spec: readPipeline(text, outerStepTypes),
    image: 'own',
  });
}

const configsOf = (text: string) => readPipeline(text, outerStepTypes).steps.map(({ config }) => config);

describe('a pipeline is translated', () => {
  it('for Compose, where the runner calls the containers', async () => {
    const { services, configs } = parse(await translate('docker-compose'));
    expect(services['step-read']).toMatchObject({ image: 'example', environment: { PRICE: '$$5', PORT: ':50051' } });
    expect(configsOf(configs.pipeline.content)).toEqual([
      { endpoint: 'step-read:50051' },
      { proto_file: '/pipeline/protos/a.proto' },
      { path: '/pipeline/out' },
    ]);
  });

  it('for Helm and Kubernetes, with the files that it needs', async () => {
    const { pipelines } = parse(await translate('helm'));
    expect(pipelines).toMatchObject({
      workloads: true,
      files: { 'a.proto': 'import "b.proto";', 'b.proto': 'message B {}' },
    });
    expect(configsOf(pipelines.files['test.yaml'])).toEqual([
      {},
      { proto_file: 'a.proto' },
      { path: '/data/files/out' },
    ]);
    const objects = parseAllDocuments(await translate('kubernetes')).map((document) => document.toJS());
    expect(objects.map(({ kind }) => kind)).toEqual([
      'ConfigMap',
      'ServiceAccount',
      'Role',
      'RoleBinding',
      'StatefulSet',
    ]);
    expect(objects[0].data).toEqual(pipelines.files);
  });

  it('only for targets that can run its steps', async () => {
    expect(await translate('local', { command: ['x'] })).toMatch(/run --local '.*it'\\''s.yaml'/);
    await expect(translate('local')).rejects.toThrow('runs an image');
    await expect(translate('helm', { command: ['x'] })).rejects.toThrow('has no image');
  });
});
