import assert from 'node:assert/strict';
import { existsSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { serverFlags } from '../../../scripts/server-flags.ts';
import { createSystemClient } from '../../system/client.ts';
import { type ClusterPorts, freeClusterPorts, serviceNames } from '../../system/ports.ts';
import { portFlags } from '../../system/service-flags.ts';
import { ServiceProcess } from '../../system/service-process.ts';
import { shopTrace } from '../../system/shop-trace.ts';
import { until } from '../../system/until.ts';
import { type Project, root, userEnvironment } from './project.ts';

/** Uses the command `signaldb` of a project that has installed it. */
export async function checkInstalledCommand(project: Project, log: (line: string) => void): Promise<void> {
  const modules = join(project.dir, 'node_modules');
  const command = join(modules, '.bin', 'signaldb');
  assert.deepEqual(globSync('signaldb/{dist,scripts,packages,services}/**/*.ts', { cwd: modules }), []);
  const { devDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const tools = Object.keys(devDependencies).filter((tool) => tool !== '@types/node'); // Apache Arrow needs that one.
  assert.deepEqual(
    tools.filter((tool) => existsSync(join(modules, tool))),
    [],
  );

  const inCheckout = await project.run(process.execPath, join(root, 'services/signaldb/src/main.ts'), '--help');
  const commandsIn = (help: string) => help.replaceAll('npm run signaldb --', 'signaldb');
  assert.equal(commandsIn(await project.run(command, '--help')), commandsIn(inCheckout));
  const version = await project.run(command, '--version');
  assert.equal(
    await project.run('npm', 'start', '-s', '--prefix', join(modules, 'signaldb'), '--', '--version'),
    version,
  );
  await assert.rejects(project.run(command, '--no-such-flag'), /no-such-flag/);
  await checkServer(project, command);
  log(
    `${version.trim()}, started by Node.js ${(await project.run('node', '--version')).trim()}: stores, answers, stops`,
  );
}

async function checkServer(project: Project, command: string): Promise<void> {
  const ports = await freeClusterPorts();
  const opsPort = ports.ops.acceptor;
  const server = new ServiceProcess({
    name: 'signaldb',
    command,
    program: `--ops-port=${opsPort}`,
    args: [...serviceNames.flatMap((name) => portFlags(name, ports, '127.0.0.1')), '--writer-commit-interval-ms=200'],
    cwd: project.dir,
    // It would inherit the variables that userEnvironment leaves out, and keep its data in this repository.
    env: { ...Object.fromEntries(Object.keys(process.env).map((name) => [name, undefined])), ...userEnvironment },
    readyUrl: `http://127.0.0.1:${opsPort}/readyz`,
  });
  const user = createSystemClient({ ports });
  const trace = shopTrace('installed');
  try {
    server.start();
    await server.ready();
    const processes = await project.run('ps', '-A', '-ww', '-o', 'ppid=,args=');
    const program = processes.split('\n').find((line) => Number.parseInt(line, 10) === server.pid);
    assert.ok(program?.includes(serverFlags.join(' ')), `the server lacks the flags of npm start: ${program}`);
    await user.sendTracesHttp(trace.request, 'protobuf');

    // This waits until the output has closed, so the server must have ended together with the command.
    await server.restart('SIGKILL');
    const files = () => globSync('data/warehouse/**/*.parquet', { cwd: project.dir }).length;
    assert.ok(
      (await until(
        async () => files(),
        (count) => count > 0,
      )) > 0,
    );
    await until(
      () => user.tempo(`/api/traces/${trace.traceId}`),
      ({ status }) => status === 200,
    );
    const [row] = await user.sql('SELECT count(*) AS spans FROM traces');
    assert.equal(Number(row!.spans), trace.spans);
    await checkLazyParts(project, command, ports);
    assert.equal(await server.kill('SIGTERM'), 0, server.output);
  } finally {
    await user.close();
    await server.kill();
  }
}

/** These parts are loaded on first use, so the start doesn't show whether the package has their files. */
async function checkLazyParts(project: Project, command: string, ports: ClusterPorts): Promise<void> {
  const url = `http://127.0.0.1:${ports.routerHttp}`;
  const get = async (path: string) => {
    const response = await fetch(new URL(path, url));
    assert.equal(response.status, 200, path);
    return response.text();
  };
  const script = /<script[^>]* src="([^"]+)"/.exec(await get('/'))?.[1];
  assert.ok(script && (await get(script)).length > 1000, 'the console has its script');
  assert.match(await get('/prometheus/api/v1/query?query=vector(42)'), /"42"/);
  assert.match(await get('/loki/api/v1/query?query=vector(42)'), /"42"/);

  const flags = serviceNames.flatMap((name) => portFlags(name, ports, '127.0.0.1'));
  await project.run(command, 'init');
  await project.run(command, 'run', 'pipeline.yaml', ...flags);
  const rows = () => project.run(command, 'sql', 'FROM requests_by_minute', ...flags).catch(String);
  await until(rows, (text) => /\([1-9]\d* rows?\)/.test(text));
}
