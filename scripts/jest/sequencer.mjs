// Without times from an earlier run, Jest starts the largest files first. The tests of whole systems and of a simulated
// year are small files that take longest, so one worker would run them at the end while the others are idle.
import sequencer from '@jest/test-sequencer';

const isSlow = ({ path, context }) =>
  path.startsWith(`${context.config.rootDir}/tests/`) || path.endsWith('/year.long.test.ts');

/** While its worker waits for the bundles, another one fills the compile cache for both. */
const isFirst = ({ path }) => path.endsWith('/end-to-end.test.ts');

/** These force full collections, which cost a second each once a worker has loaded all modules. */
const collectsGarbage = ({ path }) =>
  /\/(alert-template|pipeline\/steps|series\/series|batch-numbers|memory\/garbage)\.test\.ts$/.test(path);

const order = [collectsGarbage, isFirst, isSlow];

export default class SlowTestsFirst extends (sequencer.default ?? sequencer) {
  sort(tests) {
    return super.sort(tests).sort((a, b) => order.reduce((by, has) => by || has(b) - has(a), 0));
  }
}
