import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { checkOut, environmentOf, repository } from '../releases/checkout.ts';
import { subpaths } from '../releases/names.ts';
import { releases, shortReleases } from '../releases/releases.ts';
import type { SuiteContext } from '../suite.ts';
import { newProject, type Project, root } from './project.ts';

/** An entry of each library, and a value that it exports. */
const libraries = {
  client: ['@signaldb/client', 'connect'],
  component: ['@signaldb/component', 'startComponent'],
  flight: ['@signaldb/flight', 'connectFlight'],
  'flight-sql': ['@signaldb/flight-sql', 'createFlightSqlClient'],
  grpc: ['@signaldb/grpc', 'createGrpcServer'],
  proto: ['@signaldb/proto/arrow/flight/protocol/flight', 'Ticket'],
  protocol: ['@signaldb/protocol', 'callAction'],
  raft: ['@signaldb/raft', 'createRaftServer'],
} as const;

/** Each of these tarballs has its own copy of the others' code. Types and classes still have to be the same. */
const together = `import { createFlightSqlClient } from '@signaldb/flight-sql';
import { connectFlight, createInprocNetwork } from '@signaldb/flight';
import { GrpcError } from '@signaldb/grpc';
const client = connectFlight('inproc://nobody', { inproc: createInprocNetwork() });
const error = await createFlightSqlClient(client).query('SELECT 1').catch((thrown: unknown) => thrown);
await client.close();
console.log(error instanceof GrpcError ? 'one class' : error);`;

/**
 * Packs the libraries. Then compiles and runs a program with each tarball alone, one with all of them, and one for each
 * release, which imports all that the release exported. The short form installs only the client alone, and has
 * only the first and the last release.
 */
export async function checkLibraries(dir: string, { cacheDir, isShort, log }: SuiteContext): Promise<void> {
  const folder = join(dir, 'tarballs');
  const all = await newProject(join(dir, 'all'));
  await runSources(repository, 'scripts/pack.ts', folder);
  log('the libraries are packed');
  const tarballs = await readdir(folder);
  assert.equal(tarballs.length, Object.keys(libraries).length);
  const alone = Object.entries(libraries).filter(([name]) => !isShort || name === 'client');
  for (const [name, [entry, value]] of alone) {
    const project = await newProject(join(dir, name));
    await project.install(join(folder, tarballs.find((file) => new RegExp(`^signaldb-${name}-\\d`).test(file))!));
    const program = `import { ${value} } from '${entry}';\nconsole.log(${value} !== undefined);`;
    assert.equal(await compileAndRun(project, program), 'true\n');
  }
  await all.install(...tarballs.map((file) => join(folder, file)));
  assert.equal(await compileAndRun(all, together), 'one class\n');
  log(`with their types, all together and alone: ${alone.map(([name]) => name).join(', ')}`);
  for (const { commit } of isShort ? shortReleases : releases)
    log(`${commit}: ${await checkImports(all, await checkOut(commit, cacheDir))}`);
  log(`this version: ${await checkImports(all, repository)}`);
}

async function runSources(cwd: string, ...args: string[]): Promise<string> {
  return (await promisify(execFile)(process.execPath, args, { cwd, env: environmentOf(cwd) })).stdout;
}

/** Prints the names that each of the modules in its arguments exports. */
const listValues = `const modules = await Promise.all(process.argv.slice(1).map((file) => import(file)));
console.log(JSON.stringify(modules.map(Object.keys)));`;

/** Imports each value that the sources of a checkout export, by its subpath, from the project's packages. */
async function checkImports(project: Project, checkout: string): Promise<string> {
  const all = subpaths(checkout);
  const files = all.map(({ file }) => join(checkout, file));
  const values: string[][] = JSON.parse(await runSources(checkout, '--eval', listValues, ...files));
  const statements = all.map(({ specifier }, i) => {
    const names = values[i]!.map((name) => `${name} as ${name}_${i}`);
    return `import { ${names.join(', ')} } from '${specifier}';`;
  });
  await writeFile(join(project.dir, 'imports.js'), statements.join('\n'));
  await project.run(process.execPath, 'imports.js');
  return `${statements.length} subpaths can be imported`;
}

async function compileAndRun(project: Project, program: string): Promise<string> {
  await writeFile(join(project.dir, 'main.ts'), program);
  const types = ['--types', 'node', '--typeRoots', join(root, 'node_modules', '@types')];
  const options = ['--strict', '--module', 'nodenext', '--target', 'es2024', ...types];
  await project.run(join(root, 'node_modules', '.bin', 'tsc'), ...options, 'main.ts');
  return project.run(process.execPath, 'main.js');
}
