import { expect, it } from '@jest/globals';
import { readPipeline } from '@signaldb/pipeline';
import { presets } from '../presets/presets.ts';
import { stepTypes } from '../steps/step-types.ts';
import { circleProblems } from './circles.ts';
import { permissionProblems } from './own-pipelines.ts';

/** A pipeline from chains such as `a>b c>/out`. A name with a slash is a path. */
function pipeline(chains: string) {
  const step = (id: string, place: string, fileType: string) =>
    place.includes('/')
      ? { id, type: fileType, config: { path: place } }
      : { id, type: 'table', config: { table: place } };
  const pairs = chains.split(' ').map((chain) => chain.split('>') as [string, string]);
  const sources = pairs.map(([from], i) => step(`in${i}`, from, 'file'));
  const sinks = pairs.map(([, to], i) => ({ ...step(`out${i}`, to, 'parquet'), inputs: [`in${i}`] }));
  return { spec: readPipeline(JSON.stringify({ spec: { sources, sinks } }), stepTypes, 'p'), baseDir: '/base' };
}

it.each([
  ['a>a', [], true],
  ['a>b', ['B>A'], true],
  ['a>b', ['b>c', 'c>d', 'd>a'], true],
  ['a>b b>a', [], true],
  ['a>./out', ['/base/out>a'], true],
  ['/in/*.parquet>/in', [], true],
  ['/in>/in/done', [], true],
  ['/in/*.csv>/in', [], false],
  ['/in>/inbox', [], false],
  ['a>b b>c', [], false],
  ['a>b', ['b>c x>a'], false],
  ['a>b', ['b>c', 'c>b'], false],
])('%s beside %j is in a circle: %s', (own, others, expected) => {
  expect(circleProblems(pipeline(own), others.map(pipeline), new Set())).toHaveLength(Number(expected));
});

it.each([
  ['a>b', [], []],
  ['/in>b', [], ['spec.sources[0]']],
  ['/in>/out', ['network'], ['spec.sources[0]', 'spec.sinks[0]']],
  ['/in>/out', ['files'], []],
] as const)('%s with the permissions %j lacks one at %j', (chains, allow, fields) => {
  expect(permissionProblems(pipeline(chains).spec, { allow: [...allow] }).map(({ field }) => field)).toEqual(fields);
});

it.each([...presets])('the preset %s needs no permission, and writes its table', (name, { yaml, table }) => {
  const spec = readPipeline(yaml, stepTypes);
  expect(spec).toMatchObject({ name, warnings: [] });
  expect(permissionProblems(spec, { allow: [] })).toEqual([]);
  expect(spec.steps).toContainEqual(expect.objectContaining({ config: expect.objectContaining({ table }) }));
});
