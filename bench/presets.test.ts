import { expect, it } from '@jest/globals';
import { withPreset } from './presets.ts';

it('lets flags override a preset, and leaves other benchmarks alone', () => {
  expect(withPreset('logs', ['--minutes', '1'])).toEqual(['fleet', '--logs --minutes 7 --fast --minutes 1'.split(' ')]);
  expect(withPreset('light', ['--logs'])[1]).toContain('--nodes');
  expect(withPreset('constructor', ['--x'])).toEqual(['constructor', ['--x']]);
});
