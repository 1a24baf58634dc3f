// A library's tarball contains the libraries that it needs. A program that installs several tarballs therefore has
// several copies of some, and a GrpcError of one copy wouldn't be an instance of the other's class. So the entry of
// each copy exports the values of the copy that was loaded first.
import { createHash } from 'node:crypto';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';

export interface SharedEntriesOptions {
  readonly name: string;
  /** The package's folder in the repository. */
  readonly source: string;
  /** The folder with its compiled files. */
  readonly dist: string;
  /** The paths of its entry files within `dist`, without extension. */
  readonly stems: readonly string[];
}

/** Writes `STEM.shared.js` beside each compiled entry. Only copies with identical code share their values. */
export async function writeSharedEntries({ name, source, dist, stems }: SharedEntriesOptions): Promise<void> {
  const hash = createHash('sha256');
  for (const file of globSync('**/*.js', { cwd: dist }).sort()) hash.update(readFileSync(join(dist, file)));
  const key = `${name} ${hash.digest('hex').slice(0, 16)}`;
  for (const stem of stems) {
    // The other entries export parts of the main one, so they have to come from its copy. So do the errors it throws.
    const loaded = stem === 'index' || stem === 'error' ? stems : [stem];
    const values = Object.keys(await import(join(source, 'src', `${stem}.ts`)));
    const lines = [
      '// A program may contain several copies of this package. All of them export the values of the first one.',
      ...loaded.map((entry, i) => `import * as entry${i} from './${posix.relative(posix.dirname(stem), entry)}.js';`),
      `const shared = (globalThis[Symbol.for('${key}')] ??= {});`,
      ...loaded.map((entry, i) => `shared['${entry}'] ??= entry${i};`),
      `export const { ${values.join(', ')} } = shared['${stem}'];`,
    ];
    writeFileSync(join(dist, `${stem}.shared.js`), `${lines.join('\n')}\n`);
  }
}
