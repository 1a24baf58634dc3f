// What test files import as '@jest/globals'. Modules stay loaded from one test file to the next while Jest makes new
// globals for each, so every name here passes on to those of the file that runs now.
import { quickExpect } from './quick-expect.mjs';

let current;

export const useGlobals = (globals) => {
  current = globals;
};

const forward = (name, call = (target, ...args) => target(...args)) =>
  new Proxy(() => undefined, {
    apply: (_target, _self, args) => call(current[name], ...args),
    get: (_target, key) => current[name][key],
  });

export const afterAll = forward('afterAll');
export const afterEach = forward('afterEach');
export const beforeAll = forward('beforeAll');
export const beforeEach = forward('beforeEach');
export const describe = forward('describe');
export const expect = forward('expect', quickExpect);
export const it = forward('it');
export const jest = forward('jest');
export const test = forward('test');
