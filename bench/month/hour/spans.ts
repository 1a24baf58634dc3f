// The spans of 200 services, whose volumes follow Zipf's law. Each has 20 pods, 12 routes and 4 callees. A trace passes
// four services and has 10 spans. 1 % of the requests end with status 500, and 3 % with 401 or 404.
import { WireWriter } from '@signaldb/otlp';
import { writeAttribute, writeText } from '../../kit/wire.ts';

export const services = 200;
export const podsPerService = 20;
export const tracesPerSecond = 1000;
export const spansPerTrace = 10;

const [server, client] = [2, 3];

/** What the spans of one operation with one outcome share. */
export interface Shape {
  readonly service: string;
  readonly name: string;
  readonly isServer: boolean;
  readonly isFailed: boolean;
  /** The encoded name, kind, status and attributes. */
  readonly fields: Uint8Array;
  readonly route: string | undefined;
}

export interface Span {
  readonly shape: Shape;
  readonly pod: number;
  /** Four words. */
  readonly traceId: readonly number[];
  readonly idLow: number;
  readonly idHigh: number;
  readonly parent: Span | undefined;
  readonly user: string;
  /** From the beginning of its second. */
  readonly startUs: number;
  readonly durationUs: number;
}

type Attributes = Readonly<Record<string, string | number>>;

/** The event of a failed request. Each route has a bug of its own, below the same frames of a library. */
function writeException(wire: WireWriter, route: string): void {
  const handler = route.slice(route.lastIndexOf('/') + 1);
  const message = `Cannot read properties of undefined (reading '${handler}')`;
  const frames = [
    `${handler} (/app/src/routes/${handler}.js:27:19)`,
    ...listOf(8, (i) => `next (/app/node_modules/express/lib/router/index.js:${100 + 31 * i}:13)`),
  ];
  const event = wire.open(11);
  writeText(wire, 2, 'exception');
  writeAttribute(wire, 3, 'exception.type', 'TypeError');
  writeAttribute(wire, 3, 'exception.message', message);
  writeAttribute(wire, 3, 'exception.stacktrace', [`TypeError: ${message}`, ...frames].join('\n    at '));
  wire.close(event);
}

function shapeOf(service: number, kind: number, name: string, isFailed: boolean, attributes: Attributes): Shape {
  const wire = new WireWriter(256);
  writeText(wire, 5, name);
  wire.integerField(6, kind);
  if (isFailed) wire.bytes(15, Uint8Array.of(0x18, 2));
  for (const [key, value] of Object.entries(attributes)) writeAttribute(wire, 9, key, value);
  const route = attributes['http.route'] as string | undefined;
  if (route && isFailed) writeException(wire, route);
  return { service: `svc-${service}`, name, isServer: kind === server, isFailed, fields: wire.written, route };
}

const listOf = <T>(length: number, make: (i: number) => T): T[] => Array.from({ length }, (_, i) => make(i));
const calleeOf = (service: number, callee: number): number => (service * 7 + 1 + 31 * callee) % services;
const methods = ['POST', 'GET', 'GET'];
const codes = [200, 401, 404, 500];
const httpOf = (method: string, code: number): Attributes => ({
  'http.request.method': method,
  'http.response.status_code': code,
});

/** Every twentieth service calls a language model. */
const chat: Attributes = {
  'gen_ai.operation.name': 'chat',
  'gen_ai.request.model': 'small',
  'gen_ai.usage.input_tokens': 800,
  'gen_ai.usage.output_tokens': 120,
  'server.address': 'models.example.com',
};

const shapes = listOf(services, (service) => ({
  served: listOf(12, (route) => {
    const [method, path] = [methods[route % 3]!, `/api/s${service}/r${route}`];
    return codes.map((code) =>
      shapeOf(service, server, `${method} ${path}`, code === 500, { ...httpOf(method, code), 'http.route': path }),
    );
  }),
  calls: listOf(4, (callee) => {
    const address = { 'server.address': `svc-${calleeOf(service, callee)}` };
    return methods.map((method) =>
      codes.map((code) => shapeOf(service, client, method, code >= 400, { ...httpOf(method, code), ...address })),
    );
  }),
  statements: listOf(6, (table) => {
    const operation = table % 2 ? 'UPDATE' : 'SELECT';
    if (table === 5 && service % 20 === 3)
      return [false, true].map((isFailed) => shapeOf(service, client, 'chat small', isFailed, chat));
    const text = table % 2 ? `UPDATE t${table} SET seen = $1` : `SELECT id, name, price FROM t${table}`;
    return [false, true].map((isFailed) =>
      shapeOf(service, client, `${operation} t${table}`, isFailed, {
        'db.system.name': 'postgresql',
        'db.operation.name': operation,
        'db.query.text': `${text} WHERE id = $2`,
        'server.address': `db-${service % 30}`,
      }),
    );
  }),
}));

/** The spans of a second, trace by trace. The same arguments give the same spans. */
export function spansOf(second: number, traces = tracesPerSecond): Span[] {
  // The generator is sfc32. One with 32 bits of state would repeat ids within the hour.
  let [a, b, c, counter] = [0, second | 0, 1, 1];
  const word = (): number => {
    const sum = (a + b + counter++) | 0;
    a = b ^ (b >>> 9);
    b = (c + (c << 3)) | 0;
    c = (((c << 21) | (c >>> 11)) + sum) | 0;
    return sum;
  };
  listOf(15, word);
  const share = (): number => (word() >>> 0) / 2 ** 32;
  const zipf = (count: number): number => Math.floor(Math.exp(Math.log(count + 1) * share())) - 1;
  const spans: Span[] = [];
  for (let trace = 0; trace < traces; trace++) {
    const traceId = [word(), word(), word(), word()];
    const user = `u${zipf(1e6)}`;
    let startUs = trace * 990 + 7;
    let durationUs = 5e4 * Math.exp(2 * (share() + share() + share() - 1.5));
    const add = (shape: Shape, pod: number, parent: Span | undefined): Span => {
      startUs += 1 + (word() & 255);
      durationUs = Math.ceil(durationUs * (0.5 + 0.45 * share()));
      const span = { shape, pod, traceId, idLow: word(), idHigh: word(), parent, user, startUs, durationUs };
      spans.push(span);
      return span;
    };
    let service = zipf(services);
    let parent: Span | undefined;
    for (let hop = 0; hop < 4; hop++) {
      const route = zipf(12);
      const luck = share();
      const outcome = Number(luck < 0.04) + Number(luck < 0.03) + Number(luck < 0.01);
      if (parent) {
        const callee = zipf(4);
        parent = add(shapes[service]!.calls[callee]![route % 3]![outcome]!, parent.pod, parent);
        service = calleeOf(service, callee);
      }
      const pod = Math.floor((service + share()) * podsPerService);
      parent = add(shapes[service]!.served[route]![outcome]!, pod, parent);
      if (hop > 0) add(shapes[service]!.statements[zipf(6)]![Number(share() < 0.002)]!, pod, parent);
    }
  }
  return spans;
}

export const traceIdOf = ({ traceId }: Span): string => Buffer.from(Int32Array.from(traceId).buffer).toString('hex');

const resources = new Map<number, Uint8Array>();

function resourceOf(pod: number, generation: number): Uint8Array {
  const key = generation * services * podsPerService + pod;
  const known = resources.get(key);
  if (known) return known;
  const service = Math.floor(pod / podsPerService);
  const wire = new WireWriter(256);
  for (const [name, value] of Object.entries({
    'service.name': `svc-${service}`,
    'service.version': `1.${service % 9}`,
    'k8s.namespace.name': `ns-${service % 40}`,
    'k8s.pod.name': `svc-${service}-7d9c5b6f48-${(((key + 1) * 15_485_863) % 36 ** 5).toString(36).padStart(5, '0')}`,
    'k8s.node.name': `node-${(pod * 37) % 200}`,
  }))
    writeAttribute(wire, 1, name, value);
  resources.set(key, wire.written);
  return wire.written;
}

function writeTime(wire: WireWriter, field: number, us: number): void {
  const high = Math.floor(us / 2 ** 32);
  const low = (us - high * 2 ** 32) * 1000;
  wire.tag(field, 1);
  wire.fixed64(low >>> 0, high * 1000 + Math.floor(low / 2 ** 32));
}

const wire = new WireWriter();

/** An ExportTraceServiceRequest with the spans in the second of this Unix time. Each generation has other pods. */
export function encodeSpans(spans: readonly Span[], time: number, generation = 0): Buffer {
  wire.clear();
  for (const [pod, own] of Map.groupBy(spans, (span) => span.pod)) {
    const resourceSpans = wire.open(1);
    wire.bytes(1, resourceOf(pod, generation));
    const scopeSpans = wire.open(2);
    for (const span of own) {
      const start = wire.open(2);
      wire.tag(1, 2);
      wire.varint32(16);
      for (const word of span.traceId) wire.fixed32(word);
      writeId(2, span);
      if (span.parent) writeId(4, span.parent);
      writeTime(wire, 7, time * 1e6 + span.startUs);
      writeTime(wire, 8, time * 1e6 + span.startUs + span.durationUs);
      wire.raw(span.shape.fields);
      if (span.shape.route) {
        writeAttribute(wire, 9, 'url.path', `${span.shape.route}/${span.idLow & 4095}`);
        writeAttribute(wire, 9, 'user.id', span.user);
      }
      wire.close(start);
    }
    wire.close(scopeSpans);
    wire.close(resourceSpans);
  }
  return Buffer.from(wire.written);
}

function writeId(field: number, { idLow, idHigh }: Span): void {
  wire.tag(field, 2);
  wire.varint32(8);
  wire.fixed64(idLow, idHigh);
}
