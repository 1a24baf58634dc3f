// Ten minutes of traces with a fault in the last four: in a part of a service, or in a queue.
import { randomBytes } from 'node:crypto';

const [seconds, faultSeconds] = [600, 240];
const kinds = { server: 2, producer: 4, consumer: 5 };
const agos = Array.from({ length: seconds }, (_, i) => seconds - i);

const attributesOf = (values: Record<string, string>) =>
  Object.entries(values).map(([key, stringValue]) => ({ key, value: { stringValue } }));

const spanOf = (kind: keyof typeof kinds, startMs: number, durationMs: number) => ({
  ...{
    traceId: randomBytes(16).toString('hex'),
    spanId: randomBytes(8).toString('hex'),
    name: kind,
    kind: kinds[kind],
  },
  ...{ startTimeUnixNano: `${startMs}000000`, endTimeUnixNano: `${startMs + durationMs}000000` },
});

const withResource = (values: Record<string, string>, spans: readonly object[]) => ({
  resource: { attributes: attributesOf(values) },
  scopeSpans: [{ spans }],
});

export interface PartialFault {
  readonly symptom: 'errors' | 'delay';
  /** Of the pods 0 to 5. Each two share a node. */
  readonly pods: readonly number[];
  /** Whether these get version 2 with the fault. */
  readonly isRollout?: boolean;
}

/** An OTLP request with the spans of the service `price`. */
export function partialFault({ symptom, pods, isRollout }: PartialFault, toMs: number): object {
  const resourceSpans = agos.map((ago) => {
    const pod = ago % 6;
    const isFaulty = ago <= faultSeconds && pods.includes(pod);
    const resource = {
      ...{ 'service.name': 'price', 'service.version': isFaulty && isRollout ? '2' : '1' },
      ...{ 'k8s.pod.name': `price-${pod}`, 'host.name': `price-${pod}`, 'k8s.node.name': `n${pod >> 1}` },
    };
    const span = spanOf('server', toMs - ago * 1000 + 1, isFaulty && symptom === 'delay' ? 900 : 20);
    return withResource(resource, [{ ...span, status: { code: isFaulty && symptom === 'errors' ? 2 : 0 } }]);
  });
  return { resourceSpans };
}

export interface QueueFault {
  /** How a consumer's span names the producer's. With `lost`, it links to a span that wasn't stored. */
  readonly by: 'parent' | 'link' | 'lost';
  /** For a message that is sent this long after the fault's start, which is 0 before it. */
  waitMs(faultMs: number): number;
}

/** An OTLP request in which `mailer` and `archive` consume each message. Only `mailer` has the wait. */
export function queueFault({ by, waitMs }: QueueFault, toMs: number): object {
  const attributes = attributesOf({ 'messaging.system': 'kafka', 'messaging.destination.name': 'mail' });
  const resourceSpans = agos.flatMap((ago) => {
    const sentMs = toMs - ago * 1000 + 1;
    const sent = { ...spanOf('producer', sentMs, 2), attributes };
    const { traceId, spanId } = by === 'lost' ? spanOf('producer', sentMs, 2) : sent;
    const relation = by === 'parent' ? { traceId, parentSpanId: spanId } : { links: [{ traceId, spanId }] };
    const consumed = (afterMs: number) =>
      sentMs + afterMs < toMs ? [{ ...spanOf('consumer', sentMs + 2 + afterMs, 20), attributes, ...relation }] : [];
    return [
      withResource({ 'service.name': 'orders' }, [sent]),
      withResource({ 'service.name': 'archive' }, consumed(20)),
      withResource({ 'service.name': 'mailer' }, consumed(waitMs(Math.max(0, faultSeconds - ago) * 1000))),
    ];
  });
  return { resourceSpans };
}
