// Without times from an earlier run, Jest starts the largest files first. The tests of whole systems are small files
// that take longest, so one worker would run them at the end while the others are idle.
import sequencer from '@jest/test-sequencer';

const isOfSystem = ({ path, context }) => path.startsWith(`${context.config.rootDir}/tests/`);

export default class SystemTestsFirst extends (sequencer.default ?? sequencer) {
  sort(tests) {
    return super.sort(tests).sort((a, b) => isOfSystem(b) - isOfSystem(a));
  }
}
