import { print } from '@signaldb/operations';
import { defineCommand, defineConfig, programVersion, z } from '@signaldb/runtime';
import { readPipelineFile } from './pipeline-file.ts';

const targets = ['docker-compose', 'kubernetes', 'helm', 'local'] as const;

export const translate = defineCommand({
  name: 'translate',
  parameters: ['[file]'],
  description: `prints what runs a pipeline elsewhere: -o ${targets.join(', ')}`,
  config: defineConfig({
    output: z.enum(targets).default('docker-compose').describe('The target; also -o'),
    image: z.string().min(1).default(`signaldb/signaldb:${programVersion}`).describe('The image of SignalDB'),
  }),
  shows: [],
  async run({ config, parameters: [file = 'pipeline.yaml'] }) {
    const { path, text, content: spec } = readPipelineFile(file);
    const { translations } = await import('@signaldb/pipeline-steps/translate');
    print(translations[config.output]({ path, text, spec, image: config.image }));
  },
});
