// The spans of time in which a resource reports, from which `target_info` is made. Points belong to one span if they are
// connected by short gaps. So the spans of several row groups merge into the same result, however the rows are divided.

/** Unix times in milliseconds. Both ends are included. */
export interface Span {
  startMs: number;
  endMs: number;
}

/** One and a half times the export interval of OpenTelemetry's SDKs. */
const gapMsMax = 90_000;

/** Extends the last span if it is connected to these times, and otherwise appends a span. */
export function addSpan(spans: Span[], startMs: number, endMs: number): void {
  const last = spans[spans.length - 1];
  if (!last || startMs > last.endMs + gapMsMax || endMs < last.startMs - gapMsMax) spans.push({ startMs, endMs });
  else {
    if (startMs < last.startMs) last.startMs = startMs;
    if (endMs > last.endMs) last.endMs = endMs;
  }
}

/** Sorts spans, and merges those that are connected. */
export function mergeSpans(spans: readonly Span[]): Span[] {
  const merged: Span[] = [];
  for (const { startMs, endMs } of spans.toSorted((a, b) => a.startMs - b.startMs)) addSpan(merged, startMs, endMs);
  return merged;
}
