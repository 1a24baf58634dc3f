// Ten minutes of three services that call each other. In the last four, the last service has a fault.
export const faultyService = 'ts-verification-code-service';
export const callingService = 'ts-inside-payment-service';

export type Fault = 'none' | 'slow' | 'network' | 'throws' | 'skips' | 'unused';

const [lengthMs, faultMs] = [600_000, 240_000];
const [internal, server, client] = [1, 2, 3];
const attribute = (key: string, stringValue: string) => ({ key, value: { stringValue } });
const hex = (n: number, digits: number) => n.toString(16).padStart(digits, '0');
const ns = (ms: number) => `${Math.round(ms)}000000`;

/** An OTLP request with traces that end at `toMs`. */
export function faultyServices(fault: Fault, toMs: number, traces = 300) {
  const spans = new Map(['ts-gateway-service', callingService, faultyService].map((name) => [name, [] as object[]]));
  for (let i = 0; i < traces; i++) {
    const startMs = toMs - lengthMs + 1 + (i * (lengthMs - 1000)) / traces;
    const has = (one: Fault) => fault === one && startMs > toMs - faultMs;
    const queryMs = 3 + (i % 3);
    const servedMs = queryMs + (has('slow') ? 200 : 4 + (i % 2));
    const calledMs = servedMs + (has('network') ? 300 : 2);
    const chain = [
      ['ts-gateway-service', server, 'POST /api/v1/inside_pay_service/inside_payment', calledMs + 9],
      ['ts-gateway-service', client, 'HTTP POST', calledMs + 7],
      [callingService, server, 'POST /inside_payment', calledMs + 5],
      [callingService, client, 'HTTP GET', calledMs],
      [faultyService, server, 'GET /api/v1/verifycode/verify/{verifyCode}', servedMs],
      [faultyService, internal, 'VerifyCodeRepository.findByCookieAndExpiry', queryMs],
    ] as const;
    const thrown = { name: 'exception', attributes: [attribute('exception.type', 'java.lang.IllegalStateException')] };
    for (const [depth, [service, kind, name, ms]] of chain.slice(0, has('unused') ? 3 : has('skips') ? 5 : 6).entries())
      spans.get(service)!.push({
        ...{ traceId: hex(toMs, 16) + hex(i, 16), spanId: hex(depth + 1, 16), kind, name },
        ...{ startTimeUnixNano: ns(startMs), endTimeUnixNano: ns(startMs + ms) },
        ...(depth > 0 && { parentSpanId: hex(depth, 16) }),
        ...(has('throws') && { status: { code: 2 }, events: kind === internal ? [thrown] : [] }),
      });
  }
  return {
    resourceSpans: [...spans].map(([name, own]) => ({
      resource: { attributes: [attribute('service.name', name)] },
      scopeSpans: [{ spans: own }],
    })),
  };
}
