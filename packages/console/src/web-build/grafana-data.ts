import { readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Plugin } from 'esbuild';

interface Patch {
  /** Without it, the patch applies to every file. */
  readonly file?: string;
  readonly find: RegExp;
  readonly replacement: string;
}

const clockPath = JSON.stringify(join(import.meta.dirname, '../web/model/clock.ts'));
const boundedPath = JSON.stringify(fileURLToPath(import.meta.resolve('@signaldb/dashboards')));

const patches: readonly Patch[] = [
  // Only English is shown.
  { find: /import \{ t \} from '@grafana\/i18n';/, replacement: 'const t = (_key, text) => text;' },
  // Its schemas check custom themes. Defining them tries `eval`, which the page's policy reports.
  {
    find: /import \* as z from 'zod';/,
    replacement: 'const z = new Proxy(() => {}, { get: () => z, apply: () => z });',
  },
  // The console makes its links itself.
  {
    find: /import \{ textUtil \} from '..\/text\/sanitize.mjs';/,
    replacement: "const textUtil = { sanitizeUrl: () => 'about:blank' };",
  },
  // The browser has the rules of time zones.
  { find: /^const toTz = /m, replacement: `import { offsetMs, zoneNamed } from ${clockPath};$&` },
  {
    find: /return inUtc\.local\(\);/,
    replacement: 'return inUtc.utcOffset(offsetMs(+inUtc, zoneNamed(timeZone)) / 60000);',
  },
  // These use names and values of the data as keys of objects. The key `__proto__` would change all objects of the page.
  ...['groupingToMatrix.mjs', 'merge.mjs', 'joinDataFrames.mjs', 'labelsToFields.mjs'].map((file) => ({
    file,
    find: / = \{\};/g,
    replacement: ' = Object.create(null);',
  })),
  // A dashboard's regular expressions must not freeze the page.
  { find: /^(?=.*new RegExp\()/s, replacement: `import { BoundedRegExp as RegExp } from ${boundedPath};` },
  // This leaves out the table of time zones.
  { find: /'moment-timezone'/g, replacement: "'moment-timezone/moment-timezone.js'" },
];

/** Bundles @grafana/data with the patches above. One that matches nothing, as after an upgrade, fails the build. */
export const grafanaData: Plugin = {
  name: 'grafana-data',
  setup(build) {
    const unmatched = new Set(patches);
    build.onLoad({ filter: /@grafana[\\/]data[\\/].*\.mjs$/ }, async ({ path }) => {
      let contents = await readFile(path, 'utf8');
      for (const patch of patches.filter(({ file }) => !file || file === basename(path))) {
        const patched = contents.replace(patch.find, patch.replacement);
        if (patched !== contents) unmatched.delete(patch);
        contents = patched;
      }
      return { contents };
    });
    build.onEnd(() => ({
      errors: Array.from(unmatched, ({ file = 'any file', find }) => ({
        text: `the patch ${find} matches nothing in ${file} of @grafana/data; adapt web-build/grafana-data.ts to this version`,
      })),
    }));
  },
};
