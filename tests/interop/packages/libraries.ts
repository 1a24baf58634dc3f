import assert from 'node:assert/strict';
import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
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

/** Packs the libraries. Then compiles and runs a program with each tarball alone, and one with all of them. */
export async function checkLibraries(dir: string, log: (line: string) => void): Promise<void> {
  const folder = join(dir, 'tarballs');
  const all = await newProject(join(dir, 'all'));
  await all.run(process.execPath, join(root, 'scripts', 'pack.ts'), folder);
  const tarballs = await readdir(folder);
  assert.equal(tarballs.length, Object.keys(libraries).length);
  for (const [name, [entry, value]] of Object.entries(libraries)) {
    const project = await newProject(join(dir, name));
    await project.install(join(folder, tarballs.find((file) => new RegExp(`^signaldb-${name}-\\d`).test(file))!));
    const program = `import { ${value} } from '${entry}';\nconsole.log(${value} !== undefined);`;
    assert.equal(await compileAndRun(project, program), 'true\n');
  }
  await all.install(...tarballs.map((file) => join(folder, file)));
  assert.equal(await compileAndRun(all, together), 'one class\n');
  log(`alone and together, with their types: ${Object.keys(libraries).join(', ')}`);
}

async function compileAndRun(project: Project, program: string): Promise<string> {
  await writeFile(join(project.dir, 'main.ts'), program);
  const types = ['--types', 'node', '--typeRoots', join(root, 'node_modules', '@types')];
  const options = ['--strict', '--module', 'nodenext', '--target', 'es2024', ...types];
  await project.run(join(root, 'node_modules', '.bin', 'tsc'), ...options, 'main.ts');
  return project.run(process.execPath, 'main.js');
}
