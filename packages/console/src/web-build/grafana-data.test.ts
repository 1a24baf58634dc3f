import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { build, stop } from 'esbuild';
import { grafanaData } from './grafana-data.ts';

const dir = mkdtempSync(join(tmpdir(), 'signaldb-patches-'));
const table = 'export const table = {};';

/** A library with one file for each patch. */
const library = {
  texts: "import { t } from '@grafana/i18n';",
  themes: "import * as z from 'zod';",
  links: "import { textUtil } from '../text/sanitize.mjs';",
  zones: 'const toTz = 1;',
  localTime: 'function format() { return inUtc.local(); }',
  moment: "import moment from 'moment-timezone';",
  patterns: '\nexport const pattern = new RegExp(text);',
  groupingToMatrix: table,
  merge: table,
  joinDataFrames: table,
  labelsToFields: table,
};

async function compile(files: Readonly<Record<string, string>>): Promise<string> {
  const home = join(dir, '@grafana', 'data');
  mkdirSync(home, { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(home, `${name}.mjs`), text);
  const entryPoints = Object.keys(files).map((name) => join(home, `${name}.mjs`));
  const result = await build({ entryPoints, outdir: dir, write: false, logLevel: 'silent', plugins: [grafanaData] });
  return result.outputFiles.map(({ text }) => text).join('');
}

afterAll(async () => {
  await stop();
  rmSync(dir, { recursive: true, force: true });
});

it('applies the patches', async () => {
  const code = await compile(library);
  expect(code.match(/Object\.create\(null\)/g)).toHaveLength(4);
  expect(code.match(/BoundedRegExp/g)).toHaveLength(1);
});

it.each(Object.keys(library))('fails the build if another version has changed %s', async (name) => {
  await expect(compile({ ...library, [name]: '' })).rejects.toThrow(/with 1 error.*matches nothing/s);
});

it('fails the build if a patched file has another name', async () => {
  const { merge, ...others } = library;
  await expect(compile({ ...others, mergeFrames: merge })).rejects.toThrow('matches nothing in merge.mjs');
});
