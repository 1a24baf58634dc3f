// Builds the files of a release: npm run release -- --help
import { hash } from 'node:crypto';
import { cp, mkdir, mkdtempDisposable, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import manifest from '../package.json' with { type: 'json' };
import { installHelm } from '../tests/interop/helm/helm.ts';
import { cacheDir } from '../tests/interop/iceberg-venv.ts';
import { readArguments } from './arguments.ts';
import { fail, run } from './image-builder.ts';

const { version } = manifest;
const root = join(import.meta.dirname, '..');
const target = join(root, 'dist', 'release');
const usage = `npm run release -- [flags]

Writes the package, the libraries, the chart, the version's changelog and SHA256SUMS to dist/release. It publishes nothing.

  --registry HOST   the chart's default for image.registry
  --tag TAG         fails unless this is v${version}
  --help            this`;

const options = { registry: { type: 'string', default: '' }, tag: { type: 'string', default: `v${version}` } } as const;
const { registry, tag } = readArguments(usage, (args) => parseArgs({ args, options }).values);
if (tag !== `v${version}`) fail(`The tag is ${tag}, but package.json has version ${version}. Make them agree.`);

const sections = (await readFile(join(root, 'CHANGELOG.md'), 'utf8')).split(/^(?=## )/m);
const changes = sections.find((section) => section.split(/\s+/)[1] === version);
if (changes === undefined) fail(`CHANGELOG.md has no section "## ${version}". Add one.`);

async function packChart(): Promise<void> {
  await using work = await mkdtempDisposable(join(tmpdir(), 'signaldb-chart-'));
  await cp(join(root, 'helm', 'signaldb'), work.path, { recursive: true, dereference: true });
  const valuesPath = join(work.path, 'values.yaml');
  const values = await readFile(valuesPath, 'utf8');
  const emptyRegistry = /(?<=^image:\n(?: .*\n)* {2}registry: )""/m;
  if (!emptyRegistry.test(values)) throw new Error("the chart's values have no empty image.registry");
  await writeFile(
    valuesPath,
    values.replace(emptyRegistry, () => JSON.stringify(registry)),
  );
  const helm = await installHelm(cacheDir, console.log);
  await helm('package', work.path, '--version', version, '--app-version', version, '--destination', target);
  // npm gives the package the same name.
  await rename(join(target, `signaldb-${version}.tgz`), join(target, `signaldb-chart-${version}.tgz`));
}

await rm(target, { recursive: true, force: true });
for (const dir of [target, cacheDir]) await mkdir(dir, { recursive: true });
await packChart();
run(['npm', 'pack', '--pack-destination', target, '--loglevel', 'error']);
run([process.execPath, 'scripts/pack.ts', target]);
await writeFile(join(target, 'CHANGELOG.md'), changes);
let sums = '';
for (const name of (await readdir(target)).sort())
  sums += `${hash('sha256', await readFile(join(target, name)))}  ${name}\n`;
await writeFile(join(target, 'SHA256SUMS'), sums);
console.log(`Wrote to dist/release:\n${sums}`);
