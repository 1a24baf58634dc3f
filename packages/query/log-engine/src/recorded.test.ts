// Replays the scripts in recorded/ through the push decoder and the engine, and compares the results with Loki's.
import { beforeAll, describe, expect, test } from '@jest/globals';
import { isLogQuery, parseQuery } from '@signaldb/logql';
import { QueryError } from '@signaldb/query-kit/errors';
import { evaluateMetric } from './metric/evaluate-metric.ts';
import { searchLogs } from './search/search-logs.ts';
import type { LogGroup } from './select/log-group.ts';
import {
  type Request,
  readScript,
  type Script,
  scriptNames,
  showEntries,
  showError,
  showSeries,
} from './testing/loki-script.ts';
import { storeRequests } from './testing/store-lines.ts';

async function respond(request: Request, script: Script, groups: readonly LogGroup[]): Promise<string[]> {
  const query = parseQuery(request.query);
  if (isLogQuery(query)) {
    const entries = (await searchLogs(query, { ...request, groups })).map(({ timeNs, line, ...labels }) => {
      const [stream, metadata, parsed] = [labels.stream, labels.metadata, labels.parsed].map(Object.fromEntries);
      return { timeNs, line, stream, metadata, parsed };
    });
    return showEntries(entries, script, request);
  }
  const { series } = await evaluateMetric(query, { ...request, stepNs: request.stepNs!, groups });
  const plain = series.map(({ labels, timesMs, values }) => ({
    labels: Object.fromEntries(labels.flatMap((name, i) => (i % 2 === 0 ? [[name, labels[i + 1]!]] : []))),
    samples: new Map(Array.from(timesMs, (ms, i) => [ms, values[i]!])),
  }));
  return showSeries(plain, request);
}

describe.each(scriptNames)('%s', (name) => {
  const script = readScript(name);
  let layouts: LogGroup[][];
  beforeAll(async () => {
    const apart = await Promise.all(script.pushes.map((streams, lsn) => storeRequests([streams], 'file', [lsn])));
    layouts = [await storeRequests(script.pushes, 'batch'), apart.flat()];
  });

  // The cases take turns between the two layouts.
  test.each(script.cases.map((each, i) => [each.command, each, i % 2] as const))(
    '%s',
    async (_, { request, recorded }, layout) => {
      const shown = await respond(request, script, layouts[layout]!).catch((error: unknown) => {
        if (!(error instanceof QueryError)) throw error;
        return showError(error.message);
      });
      expect(shown).toEqual(recorded);
    },
  );
});
