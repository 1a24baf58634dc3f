import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@signaldb/client';
import { until } from '../../system/until.ts';
import { thisVersion } from '../images/versions.ts';
import type { Mode } from './modes.ts';
import type { Release } from './release.ts';

const name = 'five-steps';
const waitMsMax = 600_000;
const rowsPerWrite = 200;
const stepPods = 'app.kubernetes.io/managed-by=signaldb-runner';

/**
 * A component that returns its input after a pause, for SignalDB's own image. `Delivery` and `DeliveryAck` have their
 * events in the same field, so it answers with the request. The description says only that it is a processor.
 */
const echoProgram = `
const grpc = require('/app/node_modules/@grpc/grpc-js');
const same = (bytes) => bytes;
const method = (name) => ({ path: '/flowctl.Component/' + name, requestDeserialize: same, responseSerialize: same });
const server = new grpc.Server();
server.addService({ describe: method('Describe'), deliver: method('Deliver') }, {
  describe: (call, answer) => answer(null, Buffer.from([16, 2])),
  deliver: ({ request }, answer) => setTimeout(() => answer(null, request), Number(process.env.PAUSE_MS)),
});
server.bindAsync('0.0.0.0' + process.env.PORT, grpc.ServerCredentials.createInsecure(), () => {});
`;

const echo = (id: string, input: string, pauseMs: number) => ({
  id,
  inputs: [input],
  image: `docker.io/signaldb/signaldb:${thisVersion.tag}`,
  command: ['node', '-e', echoProgram],
  env: { PAUSE_MS: String(pauseMs) },
  // The runner has to check the schema, so it delivers to each of them itself.
  config: { arrow: { batch_size: 500, schema_evolution: 'strict' } },
});

const query = (from: string) => `SELECT id, id * 7 AS seven FROM ${from} WHERE id % 3 <> 0`;

const pipeline = {
  apiVersion: 'flowctl/v1',
  kind: 'Pipeline',
  metadata: { name },
  spec: {
    sources: [{ id: 'read', type: 'table', config: { table: 'numbers', from: 'beginning' } }],
    processors: [
      { id: 'filter', type: 'sql', inputs: ['read'], config: { query: query('input') } },
      echo('slow', 'filter', 300),
      echo('killed', 'slow', 0),
    ],
    sinks: [{ id: 'store', type: 'table', inputs: ['killed'], config: { table: 'sevens' } }],
  },
};

/**
 * Runs a pipeline of five steps while rows arrive, and kills one of its pods again and again, the runner and the control
 * plane. Its table has to equal one query over its input, and its workloads have to go with it. Returns a summary.
 */
export async function tryPipeline(release: Release, { tls, controlPlanePod }: Mode): Promise<string> {
  const { kubectl } = release;
  await release.upgrade(thisVersion, 'pipelines.workloads=true,pipelines.allow={images,commands}');
  const host = `signaldb-router.${release.namespace}.svc.cluster.local`;
  const token = await release.token();
  const tenant = 'pipelines';
  const api = (method: string, body?: string) =>
    fetch(`${tls ? 'https' : 'http'}://${host}:3200/api/pipelines/${name}`, {
      method,
      headers: { authorization: `Bearer ${token}`, 'x-scope-orgid': tenant },
      ...(body && { body }),
    }).then(async (response) => `${response.status} ${await response.text()}`, String);
  const succeeds = (method: string, body?: string) =>
    until(
      () => api(method, body),
      (text) => text.startsWith('200'),
      waitMsMax,
    );
  await using db = connect(`${tls ? 'grpc+tls' : 'grpc'}://${host}:8082`, { token, tenant });
  const count = async (sql: string): Promise<number | string> => {
    try {
      for await (const { n } of db.query(`SELECT count(*) AS n FROM (${sql})`)) return Number(n);
      return 'no row';
    } catch (error) {
      return `${error}; the pipeline: ${await api('GET')}`;
    }
  };
  await until(
    () => count('SELECT 1'),
    (n) => n === 1,
    waitMsMax,
  );
  await db.tables.create('numbers', { id: 'int64' });
  const numbers = db.writeStream('numbers', { durability: 'disk' });
  let written = 0;
  const write = async () => {
    const rows = Array.from({ length: rowsPerWrite }, () => ({ id: written++ }));
    await (await numbers.write(rows)).reached();
  };
  await write();
  await succeeds('PUT', JSON.stringify(pipeline));

  const stored = () => count('SELECT * FROM sevens');
  const pods = async (selector: string) =>
    (await kubectl('get', 'pods', '--selector', selector, '--output', 'name')).split('\n').filter(Boolean);
  const killedStep = async () => (await pods(stepPods)).filter((pod) => pod.includes('-killed-'));
  const runner = async () => [controlPlanePod === 'signaldb-0' ? 'pod/signaldb-0' : 'pod/signaldb-runner-0'];
  const controlPlane = async () => [`pod/${controlPlanePod}`];
  const victims = [killedStep, killedStep, runner, killedStep, controlPlane, killedStep];
  for (const victim of [...victims, undefined]) {
    // Each kill meets a pipeline that makes progress, and has more rows on their way.
    const before = Number(await stored()) || 0;
    const writeAndCount = () =>
      write()
        .then(() => sleep(500))
        .then(stored);
    await until(writeAndCount, (now) => typeof now === 'number' && now > before, waitMsMax);
    for (const pod of (await victim?.()) ?? []) await kubectl('delete', pod, '--grace-period=1', '--ignore-not-found');
  }
  await numbers.close();

  const [expected, found] = [query('numbers'), 'SELECT id, seven FROM sevens'];
  await until(
    () => count(`${expected} EXCEPT ALL ${found}`),
    (missing) => missing === 0,
    waitMsMax,
  );
  const extra = await count(`${found} EXCEPT ALL ${expected}`);
  if (extra !== 0) throw new Error(`The pipeline's table has rows that the query over its input lacks: ${extra}`);
  const summary = `${await stored()} rows of ${written} are there once, after ${victims.length} kills`;
  await succeeds('DELETE');
  const left = () => kubectl('get', 'deployments,pods', '--selector', stepPods, '--output', 'name');
  await until(left, (names) => names.trim() === '', waitMsMax);
  return summary;
}
