import { matchesPattern } from '@signaldb/grpc';

/**
 * Headers that let a web page of this origin send OTLP. Undefined if it may not, or if the request doesn't come from a
 * browser. https://fetch.spec.whatwg.org/#http-cors-protocol
 */
export function corsHeaders(
  origin: string | undefined,
  allowed: readonly string[],
): Record<string, string> | undefined {
  if (origin === undefined) return undefined;
  const matching = allowed.filter((pattern) => matchesPattern(pattern, origin));
  if (matching.length === 0) return undefined;
  return {
    'access-control-allow-origin': origin,
    // OpenTelemetry's exporters use `navigator.sendBeacon`, which always sends credentials. Browsers then require this.
    ...(matching.some((pattern) => pattern !== '*') && { 'access-control-allow-credentials': 'true' }),
    'access-control-allow-methods': 'POST',
    'access-control-allow-headers': 'content-type, content-encoding, x-scope-orgid, authorization, x-api-key',
    'access-control-expose-headers': 'retry-after',
    'access-control-max-age': '7200',
    vary: 'origin',
  };
}
