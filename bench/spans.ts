import { ExportTraceServiceRequest } from '@signaldb/proto/opentelemetry/proto/collector/trace/v1/trace_service';
import {
  type ResourceSpans,
  Span_SpanKind,
  Status_StatusCode,
} from '@signaldb/proto/opentelemetry/proto/trace/v1/trace';
import { type Places, placesOf } from './shop/places.ts';
import { createRandom, type Random } from './shop/random.ts';
import { podsOf, type Service, services } from './shop/services.ts';
import { makeTrace, type ShopSpan } from './shop/trace.ts';

export interface TraceRequestsOptions {
  /** Default: 500 spans, which are about 250 kB. */
  readonly spansPerRequest?: number;
  /** The number of requests. */
  readonly requests: number;
  /** The same seed gives the same requests. Default: 1. */
  readonly seed?: number;
  /** When the first trace begins, in nanoseconds since 1970. Default: 2026-01-01T00:00:00Z. */
  readonly startTimeNs?: bigint;
  /** The number of spans per second, according to their own times. Default: 20,000. */
  readonly spansPerSecond?: number;
  /** The number of different requests. All others differ from one of them only in ids and times. Default: 40. */
  readonly templates?: number;
  /**
   * Adds high cardinality, which copies of templates lack: each span gets a `user.id` out of a million, and values of
   * `app.session.id` don't repeat.
   */
  readonly hasUsers?: boolean;
  /** In one stretch with 4 % of the requests, client spans fail with `burstMessage`, and later server spans too. */
  readonly hasBurst?: boolean;
}

/** The status message that only the spans of the burst have. */
export const burstMessage = 'connection pool exhausted';
/** Its phases, as shares of all requests. */
const burstPhases = [
  { from: 0.61, to: 0.637, failing: [Span_SpanKind.SPAN_KIND_CLIENT] },
  { from: 0.637, to: 0.65, failing: [Span_SpanKind.SPAN_KIND_CLIENT, Span_SpanKind.SPAN_KIND_SERVER] },
];

interface Template {
  readonly bytes: Uint8Array;
  readonly places: Places;
  /** The positions of the digits that differ from copy to copy. */
  readonly users: readonly number[];
  readonly sessions: readonly number[];
}

const userDigits = 6;
const sessionDigits = 8;
const user = { key: 'user.id', value: { value: { $case: 'stringValue', value: 'customer-000000' } } } as const;
const START_NS = 1_767_225_600_000_000_000n;

/**
 * Creates encoded ExportTraceServiceRequests of a shop with 16 services: about 493 bytes and 20 attributes per span,
 * traces of 3 to 30 spans with correct parents, some errors, events and links. A few requests are created as templates.
 * The others are copies with other ids and times, so a million spans take about a second.
 */
export function* makeTraceRequests(options: TraceRequestsOptions): Generator<Uint8Array> {
  const { spansPerRequest = 500, requests, seed = 1, startTimeNs = START_NS, spansPerSecond = 20_000 } = options;
  const random = createRandom(seed);
  const requestNs = Math.floor((spansPerRequest * 1e9) / spansPerSecond);
  const pods = new Map(services.map((service) => [service, podsOf(service, random)]));
  const templatesOf = (failing: readonly Span_SpanKind[]) =>
    Array.from({ length: Math.min(requests, options.templates ?? 40) }, () =>
      makeTemplate(random, { spansPerRequest, requestNs, hasUsers: options.hasUsers ?? false, failing }, pods),
    );
  const usual = templatesOf([]);
  const phases = options.hasBurst ? burstPhases.map((one) => ({ ...one, templates: templatesOf(one.failing) })) : [];
  for (let i = 0; i < requests; i++) {
    const templates = phases.find(({ from, to }) => i >= from * requests && i < to * requests)?.templates ?? usual;
    const template = templates[i % templates.length]!;
    yield instantiate(template, startTimeNs + BigInt(i) * BigInt(requestNs), random);
  }
}

type Pods = ReadonlyMap<Service, ReturnType<typeof podsOf>>;

/** A request whose times start at 0. */
function makeTemplate(
  random: Random,
  {
    spansPerRequest: spanCount,
    requestNs,
    hasUsers,
    failing,
  }: { spansPerRequest: number; requestNs: number; hasUsers: boolean; failing: readonly Span_SpanKind[] },
  pods: Pods,
): Template {
  const spans: ShopSpan[] = [];
  while (spans.length < spanCount) spans.push(...makeTrace(random, BigInt(random.between(0, requestNs))));
  if (hasUsers) for (const { span } of spans) span.attributes.push(user);
  for (const { span } of spans)
    if (failing.includes(span.kind)) span.status = { code: Status_StatusCode.STATUS_CODE_ERROR, message: burstMessage };
  const resourceSpans = groupByPod(spans.slice(0, spanCount), pods, random);
  const bytes = ExportTraceServiceRequest.encode({ resourceSpans }).finish();
  const endsOf = (pattern: RegExp, digits: number) =>
    hasUsers
      ? [...Buffer.from(bytes).toString('latin1').matchAll(pattern)].map((m) => m.index + m[0].length - digits)
      : [];
  const [users, sessions] = [
    endsOf(/customer-0{6}/g, userDigits),
    endsOf(/app\.session\.id.{4}[\da-f]{8}/gs, sessionDigits),
  ];
  return { bytes, places: placesOf(bytes), users, sessions };
}

function writeDigits(bytes: Uint8Array, at: number, digits: number, random: Random): void {
  let number = Math.floor(random.next() * 10 ** digits);
  for (let i = at + digits - 1; i >= at; i--, number = Math.floor(number / 10)) bytes[i] = 0x30 + (number % 10);
}

function groupByPod(spans: readonly ShopSpan[], pods: Pods, random: Random): ResourceSpans[] {
  const groups = new Map<object, ResourceSpans>();
  for (const { service, span } of spans) {
    const attributes = random.pick(pods.get(service)!);
    let group = groups.get(attributes);
    if (!group) {
      const scope = { name: service.scope, version: service.version, attributes: [], droppedAttributesCount: 0 };
      group = {
        resource: { attributes, droppedAttributesCount: 0, entityRefs: [] },
        scopeSpans: [{ scope, spans: [], schemaUrl: '' }],
        schemaUrl: 'https://opentelemetry.io/schemas/1.30.0',
      };
      groups.set(attributes, group);
    }
    group.scopeSpans[0]!.spans.push(span);
  }
  return [...groups.values()];
}

/**
 * Copies a request with new ids and times. All ids are changed by the same bits, so that they still refer to the same
 * parents.
 */
function instantiate({ bytes, places, users, sessions }: Template, startNs: bigint, random: Random): Uint8Array {
  const copy = bytes.slice();
  const view = new DataView(copy.buffer);
  const nonce = Int32Array.from({ length: 4 }, () => random.next() * 0x1_0000_0000);
  for (const at of places.traceIds) {
    for (let word = 0; word < 4; word++) view.setInt32(at + word * 4, view.getInt32(at + word * 4) ^ nonce[word]!);
  }
  for (const at of places.spanIds) {
    view.setInt32(at, view.getInt32(at) ^ nonce[2]!);
    view.setInt32(at + 4, view.getInt32(at + 4) ^ nonce[3]!);
  }
  const lo = Number(startNs & 0xffff_ffffn);
  const hi = Number(startNs >> 32n);
  let jitter = nonce[0]!;
  for (const at of places.times) {
    jitter = Math.imul(jitter, 0x2c1b_3c6d) + 0x9e37_79b9; // real timestamps aren't round numbers
    const low = lo + view.getUint32(at, true) + ((jitter >>> 16) & 0x3fff);
    view.setUint32(at, low, true);
    view.setUint32(at + 4, hi + view.getUint32(at + 4, true) + (low >= 0x1_0000_0000 ? 1 : 0), true);
  }
  for (const at of users) writeDigits(copy, at, userDigits, random);
  for (const at of sessions) writeDigits(copy, at, sessionDigits, random);
  return copy;
}
