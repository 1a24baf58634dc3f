// Ten minutes of a service that calls another service, an external API, a database and a broker. In the last four, one
// of these has a fault.
export type CallFault = 'none' | 'stopped' | 'rejects' | 'external' | 'database' | 'broker';

/** OpenTelemetry's current attributes, its former ones, or only the URL, as in Python's instrumentation of `requests`. */
export type Naming = 'current' | 'former' | 'url';

type Values = Record<string, string | number>;

const [lengthMs, faultMs, traces] = [600_000, 240_000, 300];
const [server, client, producer] = [2, 3, 4];
const hex = (n: number, digits: number) => n.toString(16).padStart(digits, '0');
const attributesOf = (values: Values) =>
  Object.entries(values).map(([key, value]) => ({
    key,
    value: typeof value === 'number' ? { intValue: value } : { stringValue: value },
  }));

function addressOf(naming: Naming, host: string, port: number, path: string): Values {
  const url = `http://${host}:${port}${path}`;
  if (naming === 'current') return { 'server.address': host, 'server.port': port, 'url.full': url };
  return { 'http.url': url, ...(naming === 'former' && { 'net.peer.name': host, 'net.peer.port': port }) };
}

let requests = 0;

/** An OTLP request with traces that end at `toMs`. */
export function callFaults(options: { fault: CallFault; naming: Naming; toMs: number; environment?: string }) {
  const { fault, naming, toMs, environment = 'production' } = options;
  const isCurrent = naming === 'current';
  const spans = { front: [] as object[], shop: [] as object[], stock: [] as object[] };
  const request = ++requests;
  for (let i = 0; i < traces; i++) {
    const startMs = toMs - lengthMs + 1 + (i * lengthMs) / traces;
    const has = (one: CallFault) => fault === one && startMs > toMs - faultMs;
    const fails = has('stopped') || has('rejects');
    const queryMs = has('database') ? 600 : 5;
    const status = { [isCurrent ? 'http.response.status_code' : 'http.status_code']: has('rejects') ? 401 : 200 };
    const database = isCurrent
      ? { 'db.system.name': 'postgresql', 'server.address': 'db' }
      : { 'db.system': 'postgresql', 'net.peer.name': 'db' };
    // The address of stock doesn't have its name, so only its earlier answers identify it.
    const rows: [keyof typeof spans, parent: number, kind: number, ms: number, failed: boolean, Values][] = [
      ['front', 0, server, queryMs + 50, fails, {}],
      ['front', 1, client, queryMs + 48, fails, addressOf(naming, 'localhost', 8001, `/order/${i}`)],
      ['shop', 2, server, queryMs + 46, fails, {}],
      ['shop', 3, client, 20, has('external'), addressOf(naming, 'tax.example.com', 80, `/rate?order=${i}`)],
      ['shop', 3, client, queryMs, false, database],
      ['shop', 3, producer, 1, has('broker'), { 'messaging.system': 'kafka' }],
      ['shop', 3, client, 10, fails, addressOf(naming, 'localhost', 8002, `/level/${i}`)],
      ['stock', 7, server, 8, false, status],
    ];
    for (const [row, [service, parent, kind, ms, failed, values]] of rows.entries())
      if (service !== 'stock' || !has('stopped'))
        spans[service].push({
          ...{ traceId: hex(toMs, 16) + hex(request, 8) + hex(i, 8), spanId: hex(row + 1, 16), kind, name: 'GET' },
          ...{ startTimeUnixNano: `${startMs}000000`, endTimeUnixNano: `${startMs + ms}000000` },
          ...{ attributes: attributesOf(values), status: { code: failed ? 2 : 0 } },
          ...(parent > 0 && { parentSpanId: hex(parent, 16) }),
        });
  }
  const place = {
    [naming === 'former' ? 'deployment.environment' : 'deployment.environment.name']: environment,
    [naming === 'former' ? 'k8s.namespace.name' : 'service.namespace']: `shop-${environment}`,
  };
  return {
    resourceSpans: Object.entries(spans).map(([name, own]) => ({
      resource: { attributes: attributesOf({ 'service.name': name, ...place }) },
      scopeSpans: [{ spans: own }],
    })),
  };
}
