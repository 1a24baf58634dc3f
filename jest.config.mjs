// Node itself loads the tests and the sources (scripts/jest/run-test-file.mjs), so nothing is compiled.
// `npm test` leaves out `*.long.test.ts`; `npm run test:long` runs only those.
const isLong = process.env.TEST_SELECTION === 'long';
// SKIP_TESTS lists long tests to leave out, with commas: their paths without `.long.test.ts`.
const skipped = (process.env.SKIP_TESTS?.split(',') ?? []).map((path) => `<rootDir>/${path}\\.long\\.test\\.ts$`);

export default {
  testEnvironment: '<rootDir>/scripts/jest/environment.mjs',
  rootDir: import.meta.dirname,
  roots: [
    '<rootDir>/proto',
    '<rootDir>/packages',
    '<rootDir>/services',
    '<rootDir>/scripts',
    '<rootDir>/tests/alerts',
    '<rootDir>/bench',
    '<rootDir>/tests/system',
    '<rootDir>/tests/chaos',
    '<rootDir>/tests/model',
    '<rootDir>/tests/soak',
    '<rootDir>/tests/raft',
    '<rootDir>/tests/verify',
  ],
  testMatch: [isLong ? '**/*.long.test.ts' : '**/*.test.ts'],
  testPathIgnorePatterns: ['/node_modules/', ...(isLong ? skipped : ['\\.long\\.test\\.ts$'])],
  moduleFileExtensions: ['ts', 'mjs', 'js', 'cjs', 'json', 'node'],
  transform: {},
  cacheDirectory: '<rootDir>/node_modules/.cache/jest',
  testRunner: '<rootDir>/scripts/jest/run-test-file.mjs',
  testSequencer: '<rootDir>/scripts/jest/sequencer.mjs',
  ...(isLong && process.env.RECORD_PASSES && { reporters: ['default', '<rootDir>/scripts/passes/reporter.ts'] }),
  // A long test may start a whole cluster of processes.
  maxWorkers: isLong ? 2 : '100%',
  // Only ends a test that hangs. A busy machine may take twenty times as long as an idle one.
  testTimeout: isLong ? 300_000 : 120_000,
};
