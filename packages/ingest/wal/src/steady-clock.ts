/**
 * Creates a clock that returns milliseconds since 1970. It reads the system's clock once and then follows a monotonic
 * clock. So a later change of the system's clock doesn't make idempotency keys expire too early or too late.
 */
export function createSteadyClock(): () => number {
  const offsetMs = Date.now() - performance.now();
  return () => Math.round(offsetMs + performance.now());
}
