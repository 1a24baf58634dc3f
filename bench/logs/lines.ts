// Log lines of 20 services: access logs, logfmt, JSON and stack traces, about 197 bytes on average. Most belong to a trace,
// which has four lines in different services.
import { WireWriter } from '@signaldb/otlp';
import { writeAttribute, writeText, writeTime } from '../kit/wire.ts';
import { createRandom, type Random } from '../shop/random.ts';

export type LineFormat = 'access' | 'logfmt' | 'json';

export interface LogLine {
  readonly service: string;
  readonly pod: string;
  readonly level: 'DEBUG' | 'INFO' | 'WARN' | 'ERROR';
  readonly body: string;
  readonly traceId?: string;
  readonly spanId?: string;
}

const namesByFormat = {
  access: ['gateway', 'frontend', 'cdn', 'admin', 'media', 'docs'],
  logfmt: ['cart', 'checkout', 'inventory', 'shipping', 'search', 'auth', 'scheduler'],
  json: ['payment', 'orders', 'catalog', 'email', 'reviews', 'pricing', 'fraud'],
};

/** The services, with the format of their lines. */
export const logServices = Object.entries(namesByFormat).flatMap(([format, names]) =>
  names.map((name) => ({ name, format: format as LineFormat })),
);

const linesPerTrace = 4;
const seeded = (n: number, purpose: number): Random => createRandom(Math.imul(n + 1, 0x9e3779b1) ^ purpose);

const hexOfByte = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'));

function hex(random: Random, words: number): string {
  let text = '';
  for (let i = 0; i < words; i++) {
    const word = random.next() * 2 ** 32;
    for (let shift = 24; shift >= 0; shift -= 8) text += hexOfByte[(word >>> shift) & 255];
  }
  return text;
}

const traceIdOf = (line: number): string => hex(seeded(Math.floor(line / linesPerTrace), 0x5bd1e995), 4);

/** What the benchmark looks for. The word is in one of `everyLines` lines, first in the line `firstLine`. */
export const rare = { word: 'quarantined', everyLines: 400_000, firstLine: 12_345, traceId: traceIdOf(50_000) };

const methods = ['GET', 'GET', 'GET', 'POST', 'PUT', 'DELETE'];
const routes = ['products', 'cart', 'orders', 'users', 'search', 'reviews', 'checkout', 'recommendations'];
const agents = [
  'Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 Chrome/126.0 Safari/537.36',
  'Mozilla/5.0 (iPhone; CPU iPhone OS 17_5 like Mac OS X) AppleWebKit/605.1.15 Mobile/15E148',
  'Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0',
  'okhttp/4.12.0',
];
const messages = {
  DEBUG: ['cache lookup finished', 'acquired a connection from the pool'],
  INFO: ['request completed', 'order state updated', 'message published', 'session refreshed'],
  WARN: ['slow query detected', 'retrying the upstream call'],
  ERROR: ['upstream connection refused', 'deadline exceeded'],
};
const severityNumbers = { DEBUG: 5, INFO: 9, WARN: 13, ERROR: 17 } as const;

export function levelOf(share: number): LogLine['level'] {
  if (share < 0.03) return 'ERROR';
  if (share < 0.1) return 'WARN';
  return share < 0.2 ? 'DEBUG' : 'INFO';
}

function stackTrace(random: Random, service: string): string {
  const frames = Array.from({ length: random.between(4, 9) }, () => {
    const name = random.pick(['Handler', 'Repository', 'Client', 'Pool', 'Filter']);
    const method = random.pick(['handle', 'execute', 'invoke', 'acquire']);
    return `\tat com.shop.${service}.${name}.${method}(${name}.java:${random.between(2, 30) * 13})`;
  });
  return ['java.net.SocketTimeoutException: Read timed out', ...frames].join('\n');
}

export function bodyOf(
  random: Random,
  service: (typeof logServices)[number],
  level: LogLine['level'],
  timeMs: number,
): string {
  if (level === 'ERROR' && service.format !== 'access' && random.chance(0.5)) return stackTrace(random, service.name);
  const method = random.pick(methods);
  const path = `/api/v1/${random.pick(routes, 2)}/${random.between(1, 9999)}`;
  const status = { ERROR: 500, WARN: 404, DEBUG: 200, INFO: 200 }[level];
  const duration = Math.round(random.next() ** 4 * 9000) / 10;
  const user = `u${random.between(1, 50_000)}`;
  const time = new Date(timeMs).toISOString();
  if (service.format === 'access') {
    const address = `10.${random.between(0, 3)}.${random.between(0, 255)}.${random.between(1, 254)}`;
    const size = random.between(100, 20_000);
    return `${address} - ${user} [${time}] "${method} ${path} HTTP/1.1" ${status} ${size} "https://shop.example/" "${random.pick(agents)}"`;
  }
  const [name, message, id] = [level.toLowerCase(), random.pick(messages[level]), hex(random, 2)];
  return service.format === 'json'
    ? `{"ts":"${time}","level":"${name}","msg":"${message}","method":"${method}","path":"${path}","status":${status},"duration_ms":${duration},"user_id":"${user}","request_id":"${id}"}`
    : `ts=${time} level=${name} msg="${message}" method=${method} path=${path} status=${status} duration_ms=${duration} user_id=${user} request_id=${id} component=http`;
}

/** The line with this number. The same arguments give the same line. */
export function logLine(line: number, timeMs = 0): LogLine {
  const random = seeded(line, 0);
  const service = random.pick(logServices);
  const level = levelOf(random.next());
  const isRare = line % rare.everyLines === rare.firstLine;
  const body = bodyOf(random, service, level, timeMs);
  return {
    service: service.name,
    pod: `${service.name}-${random.between(0, 2)}`,
    level,
    body: isRare ? `the message was ${rare.word} after 5 attempts` : body,
    ...(random.chance(0.8) && { traceId: traceIdOf(line), spanId: hex(random, 2) }),
  };
}

export interface LogRequestsOptions {
  readonly lines: number;
  /** The time of the first line, in nanoseconds since 1970. Default: 2026-01-01T00:00:00Z. */
  readonly startNs?: bigint;
  /** According to the lines' own times. Default 667, so that 2 million lines take 50 minutes. */
  readonly linesPerSecond?: number;
  /** Default 2000. */
  readonly linesPerRequest?: number;
  /** Leaves out the severity and the ids, as an agent does that reads files. */
  readonly isBare?: boolean;
}

export type TimedLine = LogLine & { readonly timeNs: bigint };

/** Writes an ExportLogsServiceRequest with a resource for each pod. */
export function encodeRequest(lines: readonly TimedLine[], isBare = false): Uint8Array {
  const wire = new WireWriter(400 * lines.length);
  const message = (field: number, write: () => void) => {
    const start = wire.open(field);
    write();
    wire.close(start);
  };
  const record = ({ timeNs, level, body, traceId, spanId }: TimedLine) => {
    writeTime(wire, 1, timeNs);
    if (isBare) return message(5, () => writeText(wire, 1, body));
    wire.tag(2, 0);
    wire.varint32(severityNumbers[level]);
    writeText(wire, 3, level);
    message(5, () => writeText(wire, 1, body));
    if (traceId) writeText(wire, 9, traceId, 'hex');
    if (spanId) writeText(wire, 10, spanId, 'hex');
  };
  for (const [pod, own] of Map.groupBy(lines, ({ pod }) => pod))
    message(1, () => {
      message(1, () => {
        writeAttribute(wire, 1, 'service.name', own[0]!.service);
        writeAttribute(wire, 1, 'k8s.namespace.name', 'shop');
        writeAttribute(wire, 1, 'k8s.pod.name', pod);
      });
      message(2, () => {
        for (const line of own) message(2, () => record(line));
      });
    });
  return wire.written;
}

/** Creates encoded ExportLogsServiceRequests, in the order of time. */
export function* logRequests(options: LogRequestsOptions): Generator<Uint8Array> {
  const { lines, startNs = 1_767_225_600_000_000_000n, linesPerSecond = 667, linesPerRequest = 2000 } = options;
  for (let first = 0; first < lines; first += linesPerRequest) {
    const own = Array.from({ length: Math.min(linesPerRequest, lines - first) }, (_, i) => {
      const offsetUs = Math.floor(((first + i + seeded(first + i, 1).next()) * 1e6) / linesPerSecond);
      // No line is at the end of a step, which LogQL and LogsQL count for different steps.
      const timeNs = startNs + BigInt(offsetUs) * 1000n + 1n;
      return { timeNs, ...logLine(first + i, Number(timeNs / 1_000_000n)) };
    });
    yield encodeRequest(own, options.isBare);
  }
}
