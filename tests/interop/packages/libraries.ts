import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { promisify } from 'node:util';
import { environmentOf, repository } from '../releases/checkout.ts';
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

/** The messages between services aren't packed. */
const internal = `import * as protocol from '@signaldb/protocol';
console.log('hotFiles' in protocol);`;

/**
 * Packs the libraries. Then compiles and runs a program with each tarball alone, and one with all of them. The short form
 * installs only the client alone.
 */
export async function checkLibraries(dir: string, { isShort, log }: SuiteContext): Promise<void> {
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
  assert.equal(await compileAndRun(all, internal), 'false\n');
  log(await importSubpaths(all));
}

async function runSources(cwd: string, ...args: string[]): Promise<string> {
  return (await promisify(execFile)(process.execPath, args, { cwd, env: environmentOf(cwd) })).stdout;
}

/** Imports each subpath that the project's libraries export by name. */
async function importSubpaths(project: Project): Promise<string> {
  const statements: string[] = [];
  for (const name of Object.keys(libraries)) {
    const { exports } = JSON.parse(
      await readFile(join(project.dir, 'node_modules/@signaldb', name, 'package.json'), 'utf8'),
    );
    const subpaths = Object.keys(exports).filter((subpath) => !subpath.includes('*'));
    statements.push(...subpaths.map((subpath) => `import '${posix.join('@signaldb', name, subpath)}';`));
  }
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
