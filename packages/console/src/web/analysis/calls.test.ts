import { expect, it } from '@jest/globals';
import { loadCalls } from './calls.ts';
import type { Source } from './source.ts';

it.each(['the response has only the first 1000 series', undefined])(
  'passes on why calls are missing: %s',
  async (message) => {
    const source = { fromMs: 0, toMs: 60_000, get: async () => ({ series: [], message }) } as unknown as Source;
    expect(await loadCalls(source)).toEqual({ calls: [], message });
  },
);
