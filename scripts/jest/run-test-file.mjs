// Jest's own way to run a test file, but Node itself loads the file and what it imports: the code runs as in
// production, and is loaded once for all test files of a worker instead of once for each. The same holds for Jest's
// `expect`, which is many times slower in a sandbox.
import { createRequire, flushCompileCache, registerHooks } from 'node:module';
import { pathToFileURL } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import circus from 'jest-circus/runner';
import { useGlobals } from './globals.mjs';

const require = createRequire(import.meta.url);
const globalsUrl = new URL('./globals.mjs', import.meta.url).href;
registerHooks({
  resolve: (specifier, context, next) =>
    specifier === '@jest/globals' ? { url: globalsUrl, shortCircuit: true } : next(specifier, context),
});

/** Jest compares typed arrays key by key, which takes a second for a few megabytes. It still judges unequal ones. */
const equalTypedArrays = (a, b) => (ArrayBuffer.isView(a) && isDeepStrictEqual(a, b) ? true : undefined);
let hasEqualityTester = false;

/** Loads the module that collects and runs the tests of one file. Its state must not reach the next file. */
function loadAnew(path) {
  delete globalThis[Symbol.for('EVENT_HANDLERS')];
  delete require.cache[path];
  return require(path);
}

export default async function runTestFile(globalConfig, config, environment, runtime, testPath, sendMessage) {
  runtime.requireInternalModule = loadAnew;
  runtime.unstable_shouldLoadAsEsm = () => true;
  runtime.unstable_importModule = (path) => {
    const globals = runtime.requireModuleOrMock(testPath, '@jest/globals');
    if (!hasEqualityTester) globals.expect.addEqualityTesters([equalTypedArrays]);
    hasEqualityTester = true;
    useGlobals(globals);
    return import(pathToFileURL(path).href);
  };
  const variables = { ...process.env };
  try {
    return await circus.default(globalConfig, config, environment, runtime, testPath, sendMessage);
  } finally {
    process.env = variables;
    process.exitCode = undefined;
    flushCompileCache(); // Otherwise the worker does it when it ends, which takes too long for Jest.
  }
}
