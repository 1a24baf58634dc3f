// A Jest environment without a sandbox. The tests run in Node's own context (see run-test-file.mjs), so the context that
// Jest would create for each file would stay empty.
import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);
const { ModernFakeTimers } = require('@jest/fake-timers');
const { ModuleMocker } = require('jest-mock');

/** `jest.setTimeout` writes this property to the environment, and Jest's runner reads it from Node's context. */
const timeoutKey = Symbol.for('TEST_TIMEOUT_SYMBOL');

export default class Environment {
  /** Jest replaces `console` and `process.exit` in this object, and must not do so in the real one. */
  global = {
    set [timeoutKey](ms) {
      globalThis[timeoutKey] = ms;
    },
  };
  moduleMocker = new ModuleMocker(globalThis);
  fakeTimers = null;

  constructor({ projectConfig }) {
    this.fakeTimersModern = new ModernFakeTimers({ config: projectConfig, global: globalThis });
  }

  async setup() {}

  async teardown() {
    this.fakeTimersModern.dispose();
    delete globalThis[timeoutKey];
  }

  getVmContext() {
    return this.global;
  }
}
