// Asks SignalDB in LogQL and VictoriaLogs in LogsQL for the same result, and compares their responses.
import { uncompressed } from '../kit/sender.ts';
import { runTimeMsOf } from '../process-usage.ts';

/** Unix times and a step, in seconds. Both ends are multiples of the step. */
export interface Range {
  readonly start: number;
  readonly end: number;
  readonly step: number;
}

export interface LogRequest {
  /**
   * - `lines`: the newest lines.
   * - `steps`: a value for each series and step. `$step` in the LogQL is the step.
   * - `total`: a value for each series. `$range` in the LogQL is the range.
   * - `top`: the same, but series with equal values may replace each other.
   * - `values`: the values of `label` in the selected streams.
   * - `streams`: the selected streams.
   */
  readonly kind: 'lines' | 'steps' | 'total' | 'top' | 'values' | 'streams';
  readonly logql: string;
  readonly logsql: string;
  /** Of lines. Default 1000, as in Grafana. */
  readonly limit?: number;
  /** As OpenTelemetry names it. */
  readonly label?: string;
  /** The relative difference that values may have. VictoriaLogs estimates quantiles, and doesn't interpolate them. */
  readonly tolerance?: number;
}

const pathOf = (path: string, parameters: object): string =>
  `${path}?${new URLSearchParams(parameters as Record<string, string>)}`;

/** The path and parameters for SignalDB. */
export function logqlPath({ kind, logql, limit = 1000, label }: LogRequest, { start, end, step }: Range): string {
  const query = logql.replaceAll('$step', `${step}s`).replaceAll('$range', `${end - start}s`);
  const api = '/loki/api/v1';
  if (kind === 'lines') return pathOf(`${api}/query_range`, { query, start, end, limit });
  if (kind === 'steps') return pathOf(`${api}/query_range`, { query, start: start + step, end, step });
  if (kind === 'streams') return pathOf(`${api}/series`, { 'match[]': query, start, end });
  if (kind !== 'values') return pathOf(`${api}/query`, { query, time: end });
  return pathOf(`${api}/label/${label!.replaceAll('.', '_')}/values`, { ...(query && { query }), start, end });
}

/** The path and parameters for VictoriaLogs. */
export function logsqlPath({ kind, logsql, limit = 1000, label }: LogRequest, { start, end, step }: Range): string {
  const common = { query: logsql, start, end };
  const api = '/select/logsql';
  if (kind === 'steps') return pathOf(`${api}/stats_query_range`, { ...common, step: `${step}s` });
  if (kind === 'values') return pathOf(`${api}/stream_field_values`, { ...common, field: label });
  if (kind === 'streams') return pathOf(`${api}/streams`, common);
  return pathOf(`${api}/query`, { ...common, ...(kind === 'lines' && { limit }) });
}

/** A response in a form that both systems share. */
type Result = [key: string, value: number][];
type Labels = Readonly<Record<string, string>>;

interface Series {
  readonly metric: Labels;
  readonly value?: [number, string];
  readonly values?: [number | string, string][];
}

/** The systems name labels differently, and LogQL has levels in lower case. */
const keyOf = (labels: Labels): string =>
  [...new Set(Object.values(labels).map((value) => value.toLowerCase()))].filter(Boolean).sort().join();

const podOf = (stream: string): string => /k8s.pod.name"?[=:]"([^"]*)/.exec(stream)![1]!;

function resultOfLogql({ kind }: LogRequest, body: string): Result {
  const { data = [] } = JSON.parse(body);
  if (kind === 'values') return (data as string[]).map((value) => [value, 1]);
  if (kind === 'streams') return (data as Labels[]).map((labels) => [podOf(JSON.stringify(labels)), 1]);
  return (data.result as Series[]).flatMap(({ metric, value, values }): Result => {
    if (kind === 'lines') return values!.map(([ns, line]) => [`${ns} ${line}`, 1]);
    if (value) return [[keyOf(metric), Number(value[1])]];
    return values!.map(([time, number]) => [`${keyOf(metric)} at ${time}`, Number(number)]);
  });
}

/** Nanoseconds of Unix time for RFC 3339. */
export function nanosecondsOf(time: string): string {
  const [seconds, fraction = ''] = time.slice(0, -1).split('.');
  return `${Date.parse(`${seconds}Z`) / 1000}${fraction.padEnd(9, '0')}`;
}

function resultOfLogsql({ kind }: LogRequest, body: string, { step }: Range): Result {
  if (kind === 'values' || kind === 'streams')
    return (JSON.parse(body).values as Labels[]).map(({ value }) => [kind === 'values' ? value! : podOf(value!), 1]);
  if (kind === 'steps')
    // A step has the time of its start here, and that of its end in LogQL.
    return (JSON.parse(body).data.result as Series[]).flatMap(({ metric: { __name__, ...labels }, values }) =>
      values!.map(([time, number]): Result[0] => [`${keyOf(labels)} at ${Number(time) + step}`, Number(number)]),
    );
  const rows = body.split('\n').flatMap((row) => (row ? [JSON.parse(row) as Labels] : []));
  if (kind === 'lines') return rows.map(({ _time, _msg }) => [`${nanosecondsOf(_time!)} ${_msg}`, 1]);
  return rows.map(({ n, ...labels }) => [keyOf(labels), Number(n)]);
}

/** Describes the first difference between the responses of SignalDB and VictoriaLogs. An empty result counts as one. */
export function differenceOf(request: LogRequest, own: string, peer: string, range: Range): string | undefined {
  const { kind, tolerance = 1e-9 } = request;
  const comparable = (result: Result): Result =>
    result
      // LogQL has no sample where LogsQL has 0.
      .filter(([, value]) => value !== 0)
      .map(([key, value]): Result[0] => [kind === 'top' ? '' : key, value])
      .sort(([a, ofA], [b, ofB]) => (a === b ? ofA - ofB : a < b ? -1 : 1));
  const [a, b] = [comparable(resultOfLogql(request, own)), comparable(resultOfLogsql(request, peer, range))];
  if (a.length === 0) return `SignalDB has no result, and VictoriaLogs has ${b.length}`;
  for (let i = 0; i < Math.max(a.length, b.length); i++)
    if (a[i]?.[0] !== b[i]?.[0] || !(Math.abs(a[i]![1] - b[i]![1]) <= tolerance * Math.abs(b[i]![1])))
      return `${a.length} and ${b.length} results, which differ at ${JSON.stringify([a[i], b[i]])}`;
  return undefined;
}

/** SignalDB or VictoriaLogs. */
export interface LogServer {
  readonly name: string;
  readonly pid: number;
  readonly apiUrl: string;
}

export interface Timing {
  /** What the client has waited. */
  readonly ms: number;
  /** Of the server's whole process. */
  readonly cpuMs: number;
}

/** Asks each server in turn; SignalDB is the first. If the responses differ, it says so and makes the benchmark fail. */
export async function askEach(
  servers: readonly LogServer[],
  request: LogRequest,
  range: Range,
  { compares = true } = {},
): Promise<Timing[]> {
  const [timings, bodies]: [Timing[], string[]] = [[], []];
  for (const [i, { pid, apiUrl }] of servers.entries()) {
    const url = apiUrl + (i === 0 ? logqlPath : logsqlPath)(request, range);
    const [cpuMs, ms] = [runTimeMsOf(pid), performance.now()];
    const response = await fetch(url, { headers: uncompressed });
    bodies.push(await response.text());
    timings.push({ ms: performance.now() - ms, cpuMs: runTimeMsOf(pid) - cpuMs });
    if (!response.ok) throw new Error(`${decodeURIComponent(url)} responds with ${response.status}: ${bodies[i]}`);
  }
  const difference =
    bodies[1] === undefined || !compares ? undefined : differenceOf(request, bodies[0]!, bodies[1], range);
  if (difference) {
    console.log(`${request.logql}: ${difference}`);
    process.exitCode = 1;
  }
  return timings;
}
