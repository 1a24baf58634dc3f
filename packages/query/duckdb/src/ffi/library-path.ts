import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';

/** The platforms for which `@duckdb/node-bindings` has the C library, with the file's name. */
const libraryFiles: Readonly<Record<string, string>> = {
  'linux-x64': 'libduckdb.so',
  'linux-arm64': 'libduckdb.so',
  'linux-x64-musl': 'libduckdb.so',
  'linux-arm64-musl': 'libduckdb.so',
  'darwin-x64': 'libduckdb.dylib',
  'darwin-arm64': 'libduckdb.dylib',
  'win32-x64': 'duckdb.dll',
  'win32-arm64': 'duckdb.dll',
};

/**
 * Finds the C library by way of the packages: `@duckdb/node-api` → `@duckdb/node-bindings` →
 * `@duckdb/node-bindings-<platform>`. Each is resolved from the one before, so that strict package managers work too.
 * @throws Error that names the platform if there is no library for it
 */
export function findLibrary(platform: string = currentPlatform()): string {
  const file = libraryFiles[platform];
  if (file === undefined) {
    throw new Error(`there is no DuckDB library for ${platform}, only for ${Object.keys(libraryFiles).join(', ')}`);
  }
  const api = createRequire(import.meta.url).resolve('@duckdb/node-api');
  const bindings = createRequire(api).resolve('@duckdb/node-bindings/package.json');
  const name = `@duckdb/node-bindings-${platform}`;
  let folder: string;
  try {
    folder = dirname(createRequire(bindings).resolve(`${name}/package.json`));
  } catch (cause) {
    throw new Error(`the package ${name} is not installed ; install with optional dependencies`, { cause });
  }
  const path = join(folder, file);
  if (!existsSync(path)) throw new Error(`${path} is missing from the package ${name}`);
  return path;
}

function currentPlatform(): string {
  const base = `${process.platform}-${process.arch}`;
  return process.platform === 'linux' && !runsOnGlibc() ? `${base}-musl` : base;
}

function runsOnGlibc(): boolean {
  // The report would look up the names of open sockets.
  Object.assign(process.report ?? {}, { excludeNetwork: true });
  const report = process.report?.getReport() as { header?: { glibcVersionRuntime?: string } } | undefined;
  return report?.header?.glibcVersionRuntime !== undefined;
}
