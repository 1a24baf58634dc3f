import { relative } from 'node:path';
import { longTest, passesToRecord } from './passes.ts';

interface TestFile {
  readonly path: string;
  readonly context: { readonly config: { readonly rootDir: string } };
}

interface FileResult {
  readonly numFailingTests: number;
  readonly numPendingTests: number;
  readonly testExecError?: unknown;
}

/** A Jest reporter that records each long test's file when it ends, so that an interrupted run keeps its passes. */
export default class PassReporter {
  readonly #passes = passesToRecord();

  onTestFileResult({ path, context }: TestFile, { numFailingTests, numPendingTests, testExecError }: FileResult): void {
    const hasPassed = numFailingTests === 0 && !testExecError;
    // The release may be able to run what was skipped here, such as a test that needs root.
    if (hasPassed && numPendingTests > 0) return;
    const isShortRun = Boolean(process.env.SHORT_TESTS);
    this.#passes?.record(longTest(relative(context.config.rootDir, path)), { hasPassed, isShortRun });
  }
}
