import { readFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { topLevelNames } from '../packages/platform/runtime/src/config/other-services.ts';
import { signaldbConfig } from '../services/signaldb/src/config.ts';
import { configurationFile, configurationPage } from './configuration-docs.ts';

describe('docs/configuration.md', () => {
  it('is what the schemas say (npm run gen writes it)', () => {
    expect(readFileSync(configurationFile, 'utf8')).toBe(configurationPage());
  });

  it('has every section that services pass over in a file that they share', () => {
    const { log: _log, ops: _ops, ...own } = signaldbConfig.shape;
    expect([...topLevelNames].sort()).toEqual([...Object.keys(own), 'controlPlane'].sort());
  });
});
