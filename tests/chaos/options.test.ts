import { expect, it } from '@jest/globals';
import { parseOptions } from './options.ts';

it('has defaults for everything', () => {
  expect(parseOptions(['--seed', '3'])).toMatchObject({
    kinds: undefined,
    faults: 30,
    seed: 3,
    target: 'all',
    acceptors: 2,
    writers: 1,
  });
});

it('takes --kills as kinds and number of faults', () => {
  expect(parseOptions(['--kills', '50'])).toMatchObject({ faults: 50, kinds: ['kill', 'freeze', 'outage'] });
});

it.each([
  [['--faults', '-1']],
  [['--faults', 'many']],
  [['--minutes', '0']],
  [['--kinds', 'kill,earthquake']],
  [['--target', 'nobody']],
  [['--store', 'tape']],
  [['--rate', '0']],
  [['--no-such']],
])('rejects %j', (args) => {
  expect(() => parseOptions(args)).toThrow();
});
