// The queries of the benchmark, in LogQL and in VictoriaLogs' LogsQL.
import type { LogRequest } from './ask.ts';
import { type LineFormat, logLine, logServices, rare } from './lines.ts';

export interface Question {
  readonly name: string;
  /** Each round asks for something else where the question allows that. */
  readonly request: (round: number) => LogRequest;
}

const all = '{service_name=~".+"}';

function countAfter(format: LineFormat, stage: string, pipe: string): Question['request'] {
  const names = logServices.flatMap(({ name, format: own }) => (own === format ? name : [])).join('|');
  return () => ({
    logql: `sum by (status) (count_over_time({service_name=~"${names}"} | ${stage} | drop __error__ [$range]))`,
    logsql: `{service.name=~"${names}"} | ${pipe} | stats by (status) count() as n`,
    kind: 'total',
  });
}

export function questionsOf(lines: number): Question[] {
  /** The first line from a place that depends on the round, for which `find` gives something. */
  const sample = (round: number, find: (line: ReturnType<typeof logLine>) => string | undefined): string => {
    for (let line = Math.floor(((round * 0.381966 + 0.1) % 1) * lines); ; line++) {
      const found = find(logLine(line % lines));
      if (found !== undefined) return found;
    }
  };
  const containing = (word: string): LogRequest => ({
    logql: `${all} |= "${word}"`,
    logsql: `"${word}"`,
    kind: 'lines',
    limit: 100,
  });
  return [
    { name: 'a rare word', request: () => containing(rare.word) },
    {
      name: 'an id within a line',
      request: (round) => containing(sample(round, ({ body }) => /request_id=(\w+)/.exec(body)?.[1])),
    },
    {
      name: 'the lines of a trace',
      request(round) {
        const id = sample(round, ({ traceId }) => traceId);
        return { logql: `${all} | trace_id="${id}"`, logsql: `trace_id:="${id}"`, kind: 'lines', limit: 100 };
      },
    },
    {
      name: 'the newest 100 lines of a service',
      request(round) {
        const { name } = logServices[round % logServices.length]!;
        return { logql: `{service_name="${name}"}`, logsql: `{service.name="${name}"}`, kind: 'lines', limit: 100 };
      },
    },
    {
      name: 'count by level',
      request: () => ({
        logql: `sum by (detected_level) (count_over_time(${all} [$range]))`,
        logsql: '* | stats by (severity_text) count() as n',
        kind: 'total',
      }),
    },
    {
      name: 'count by level and minute',
      request: () => ({
        logql: `sum by (level, detected_level) (count_over_time(${all} | drop __error__ [1m]))`,
        logsql: '* | stats by (severity_text) count()',
        kind: 'steps',
      }),
    },
    {
      name: 'count by status after `logfmt`',
      request: countAfter('logfmt', 'logfmt', 'unpack_logfmt fields (status)'),
    },
    { name: 'count by status after `json`', request: countAfter('json', 'json', 'unpack_json fields (status)') },
    {
      name: 'count by status after `pattern`',
      request: countAfter('access', 'pattern `<_>" <status> <_>`', 'extract `" <status> `'),
    },
  ];
}
