// Jest builds some 150 matchers for each call of `expect`. Most calls compare plain data that is equal, and need none.
import { isDeepStrictEqual } from 'node:util';

const depthMax = 20;

/** True only if `toEqual` would pass. Jest judges everything else. */
function isSamePlainData(a, b, depth = 0) {
  if (a !== Object(a) || b !== Object(b)) return Object.is(a, b);
  const prototype = Object.getPrototypeOf(a);
  if (depth > depthMax || prototype !== Object.getPrototypeOf(b)) return false;
  if (ArrayBuffer.isView(a)) return isDeepStrictEqual(a, b);
  if (Object.getOwnPropertySymbols(a).length > 0 || Object.getOwnPropertySymbols(b).length > 0) return false;
  if (prototype === Array.prototype) {
    if (a.length !== b.length || Object.keys(a).length !== a.length || Object.keys(b).length !== b.length) return false;
    for (let i = 0; i < a.length; i++) if (!(i in a && i in b && isSamePlainData(a[i], b[i], depth + 1))) return false;
    return true;
  }
  if (prototype !== Object.prototype || 'asymmetricMatch' in a || 'asymmetricMatch' in b) return false;
  const keys = Object.keys(a);
  const isSameAt = (key) =>
    Object.prototype.propertyIsEnumerable.call(b, key) && isSamePlainData(a[key], b[key], depth + 1);
  return keys.length === Object.keys(b).length && keys.every(isSameAt);
}

const passes = {
  __proto__: null,
  toBe: Object.is,
  toEqual: (actual, expected) => isSamePlainData(actual, expected),
  toBeUndefined: (actual) => actual === undefined,
  toBeLessThan: (actual, bound) => typeof actual === 'number' && typeof bound === 'number' && actual < bound,
  toBeLessThanOrEqual: (actual, bound) => typeof actual === 'number' && typeof bound === 'number' && actual <= bound,
  toBeGreaterThan: (actual, bound) => typeof actual === 'number' && typeof bound === 'number' && actual > bound,
  toHaveLength: (actual, length) => Array.isArray(actual) && actual.length === length,
};

/** Returns what `expect(actual)` does, but calls `expect` only if it has to. */
export const quickExpect = (expect, actual) =>
  new Proxy(passes, {
    get(_passes, name) {
      if (!(name in passes)) return expect(actual)[name];
      return function matcher(...args) {
        if (passes[name](actual, ...args)) return;
        try {
          expect(actual)[name](...args);
        } catch (error) {
          Error.captureStackTrace(error, matcher);
          throw error;
        }
      };
    },
  });
