import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Plugin } from 'esbuild';

const clockPath = JSON.stringify(join(import.meta.dirname, '../web/model/clock.ts'));

/** What @grafana/data imports, and the console doesn't need. */
const standIns: readonly (readonly [RegExp, string])[] = [
  // Only English is shown.
  [/import \{ t \} from '@grafana\/i18n';/, 'const t = (_key, text) => text;'],
  // Its schemas check custom themes. Defining them tries `eval`, which the page's policy reports.
  [/import \* as z from 'zod';/, 'const z = new Proxy(() => {}, { get: () => z, apply: () => z });'],
  // The console makes its links itself.
  [/import \{ textUtil \} from '..\/text\/sanitize.mjs';/, "const textUtil = { sanitizeUrl: () => 'about:blank' };"],
  // The browser has the rules of time zones.
  [/^const toTz = /m, `import { offsetMs, zoneNamed } from ${clockPath};$&`],
  [/return inUtc\.local\(\);/, 'return inUtc.utcOffset(offsetMs(+inUtc, zoneNamed(timeZone)) / 60000);'],
];

/** These use names and values of the data as keys of objects. The key `__proto__` would change all objects of the page. */
const keepsTables = /[\\/](groupingToMatrix|merge|joinDataFrames|labelsToFields)\.mjs$/;

/** Bundles @grafana/data so that a dashboard's regular expressions can't freeze the page, and without its bulk. */
export const grafanaData: Plugin = {
  name: 'grafana-data',
  setup(build) {
    const bounded = JSON.stringify(fileURLToPath(import.meta.resolve('@signaldb/dashboards')));
    build.onLoad({ filter: /@grafana[\\/]data[\\/].*\.mjs$/ }, async ({ path }) => {
      const source = await readFile(path, 'utf8');
      const safe = keepsTables.test(path) ? source.replaceAll(' = {};', ' = Object.create(null);') : source;
      const text = standIns.reduce((before, [line, standIn]) => before.replace(line, standIn), safe);
      const usesRegExp = text.includes('new RegExp(');
      return { contents: usesRegExp ? `import { BoundedRegExp as RegExp } from ${bounded};${text}` : text };
    });
    // This leaves out the table of time zones.
    build.onResolve({ filter: /^moment-timezone$/ }, ({ kind, resolveDir }) =>
      build.resolve('moment-timezone/moment-timezone.js', { kind, resolveDir }),
    );
  },
};
