// Without times from an earlier run, Jest starts the largest files first. The tests of whole systems and of a simulated
// year are small files that take longest, so one worker would run them at the end while the others are idle.
import sequencer from '@jest/test-sequencer';

const isSlow = ({ path, context }) =>
  path.startsWith(`${context.config.rootDir}/tests/`) || path.endsWith('/year.long.test.ts');

export default class SlowTestsFirst extends (sequencer.default ?? sequencer) {
  sort(tests) {
    return super.sort(tests).sort((a, b) => isSlow(b) - isSlow(a));
  }
}
