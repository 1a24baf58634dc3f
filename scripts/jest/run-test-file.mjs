// Jest's own way to run a test file, but Node itself loads the file and what it imports: the code runs as in
// production, and is loaded once for all test files of a worker instead of once for each. The same holds for Jest's
// `expect`, which is many times slower in a sandbox.
import { readFileSync } from 'node:fs';
import { createRequire, flushCompileCache, registerHooks } from 'node:module';
import { pathToFileURL } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { compileFunction } from 'node:vm';
import circus from 'jest-circus/runner';
import { useGlobals } from './globals.mjs';

const globalsUrl = new URL('./globals.mjs', import.meta.url).href;
/** Node resolves each import of each file again, although all files of a directory get the same result. */
const resolved = new Map();
registerHooks({
  resolve(specifier, context, next) {
    if (specifier === '@jest/globals') return { url: globalsUrl, shortCircuit: true };
    const { parentURL = '', conditions } = context;
    const key = `${parentURL.slice(0, parentURL.lastIndexOf('/'))} ${specifier} ${conditions}`;
    if (!resolved.has(key)) resolved.set(key, { ...next(specifier, context), shortCircuit: true });
    return resolved.get(key);
  },
});

const isPrimitive = (value) => value !== Object(value);
const isRow = (value) => isPrimitive(value) || (Array.isArray(value) && value.every(isPrimitive));
const isPlainArray = (value) => ArrayBuffer.isView(value) || (Array.isArray(value) && value.every(isRow));
/** Jest compares arrays key by key, which takes a second for a few megabytes. It still judges unequal ones. */
const equalPlainArrays = (a, b) => (isPlainArray(a) && isDeepStrictEqual(a, b) ? true : undefined);
let hasEqualityTester = false;

const compiled = new Map();

/** Loads the module that collects and runs the tests of one file. Its state must not reach the next file. */
function loadAnew(path) {
  delete globalThis[Symbol.for('EVENT_HANDLERS')];
  if (!compiled.has(path)) {
    const run = compileFunction(readFileSync(path, 'utf8'), ['require', 'module'], { filename: path });
    compiled.set(path, run.bind(undefined, createRequire(path)));
  }
  const module = {};
  compiled.get(path)(module);
  return module.exports;
}

const { prepareStackTrace, stackTraceLimit } = Error;

export default async function runTestFile(globalConfig, config, environment, runtime, testPath) {
  // Jest would record 100 frames for each `expect` and each error, and look for source maps, which don't exist.
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  runtime.requireInternalModule = loadAnew;
  runtime.unstable_shouldLoadAsEsm = () => true;
  runtime.unstable_importModule = (path) => {
    const globals = runtime.requireModuleOrMock(testPath, '@jest/globals');
    if (!hasEqualityTester) globals.expect.addEqualityTesters([equalPlainArrays]);
    hasEqualityTester = true;
    useGlobals(globals);
    // The other workers then find the compiled modules, while this one runs its tests.
    return import(pathToFileURL(path).href).finally(flushCompileCache);
  };
  const variables = { ...process.env };
  try {
    // Without the last argument, Jest reports its progress by file, and not with two messages for each case.
    return await circus.default(globalConfig, config, environment, runtime, testPath);
  } finally {
    process.env = variables;
    process.exitCode = undefined;
    flushCompileCache(); // Otherwise the worker does it when it ends, which takes too long for Jest.
  }
}
