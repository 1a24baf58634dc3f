// Node can't import @grafana/data's modules, so tests bundle the code as the console's build does.

import { join } from 'node:path';
import { compileFunction } from 'node:vm';
import { type Json, readDashboard, requestsOf } from '@signaldb/dashboards';
import { build, stop } from 'esbuild';
import { grafanaData } from '../web-build/grafana-data.ts';

const files = [
  ...['frames', 'prepare', 'theme', 'cause-queries', 'trace-frames'].map((name) => `data/${name}`),
  ...['series-lines', 'bars', 'heatmap-rows', 'log-rows', 'reduced-values', 'timeline-rows'].map(
    (name) => `values/${name}`,
  ),
];
const contents = files.map((file) => `export * from './${file}.ts';`).join('');
const stdin = { contents, resolveDir: join(import.meta.dirname, '../web/pages/dashboard') };
const { outputFiles } = await build({
  stdin,
  bundle: true,
  write: false,
  format: 'cjs',
  plugins: [grafanaData],
}).finally(stop);
const compiled = { exports: {} };
compileFunction(outputFiles[0]!.text, ['module'])(compiled);

/** The exports of those files. */
export const bundled: Json = compiled.exports;

/** A sample each minute. Undefined leaves one out. */
export const series = (labels: Json, ...values: (number | undefined)[]): Json => ({
  labels,
  values: values.filter((value) => value !== undefined),
  times: values.flatMap((value, i) => (value === undefined ? [] : i * 60_000)),
});

/** What a panel is drawn from if each of its queries finds these series, and its `requests`. */
export function dataFor(json: Json, found: readonly Json[], timeZone = 'UTC'): Json {
  const panel = readDashboard({ panels: [{ type: 'table', targets: [{ expr: 'x' }], ...json }] }).panels[0]!;
  const look = { theme: bundled.themeOf(true), timeZone, scope: () => undefined };
  const range = { fromMs: 0, toMs: 600_000 };
  const requests = requestsOf(panel, { scope: look.scope, selections: [], range, widthPixels: 10 });
  const raw = requests.flatMap((request) => bundled.framesOf(request, found, requests));
  return { panel, look, range, requests, frames: bundled.prepare(panel, raw, look) };
}

/** An override with the matcher `id`. */
export const override = (id: string, options: unknown, properties: Json) => ({
  matcher: { id, options },
  properties: Object.entries(properties).map(([id, value]) => ({ id, value })),
});
