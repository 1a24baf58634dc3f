/** Loads the endpoints of some signals, which their first request would otherwise do. Tempo's are always loaded. */
export async function preloadRouter(signals: ReadonlySet<string> = new Set(['metrics', 'logs'])): Promise<void> {
  if (signals.has('metrics')) await import('./prometheus/endpoints.ts');
  if (signals.has('logs')) await import('./loki/endpoints.ts');
}
