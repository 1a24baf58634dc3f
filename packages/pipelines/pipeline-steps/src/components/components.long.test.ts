import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { createGrpcServer } from '@signaldb/grpc';
import { arrowBatchType, type Batch } from '@signaldb/pipeline';
import { ComponentInfo } from '@signaldb/proto/flowctl/v1/common';
import * as sdk from '@signaldb/proto/flowctl/v1/components';
import { until } from '@signaldb/runtime/testing/until';
import { Binary, Table, tableFromArrays, vectorFromArray } from 'apache-arrow';
import { StepBench } from '../testing/open-step.ts';

const command = ['node', join(import.meta.dirname, '..', 'testing', 'echo-component.ts')];
const ids = (...values: number[]): Batch => ({
  eventType: arrowBatchType,
  rows: tableFromArrays({ id: Int32Array.from(values) }).batches[0]!,
});
const who: Batch = {
  eventType: 'who',
  rows: new Table({ payload: vectorFromArray([Uint8Array.of(1)], new Binary()) }).batches[0]!,
};

describe('components as processes', () => {
  it('register, talk directly, reject single rows, and are started again', async () => {
    await using bench = new StepBench();
    bench.write('secrets/db/password', 'hunter2\n');
    const secrets = [{ name: 'db', key: 'password', env: 'DB_PASSWORD' }];
    const context = bench.context({
      processors: [
        { id: 'a', command, inputs: ['in'], input_event_types: [arrowBatchType] },
        { id: 'b', command, inputs: ['a'], env: { COLOUR: 'red' }, secrets },
      ],
    });
    const b = await bench.open('b', context);
    const a = await bench.open('a', context);
    expect([...bench.registered.keys()]).toEqual(['default/test/b/b-0', 'default/test/a/a-0']);
    let relayed = 0;
    const relay = (batch: Batch) => {
      relayed++;
      return b.process(batch, bench.emit);
    };
    const round = async (batch: Batch) => {
      await a.process(batch, relay);
      await a.flush(relay);
      await b.flush(bench.emit);
      return bench.take();
    };
    const environment = async () => (await round(who))[0]?.metadata as Record<string, string>;

    const before = await environment();
    expect(before).toMatchObject({ COMPONENT_ID: 'b-0', COLOUR: 'red', DB_PASSWORD: 'hunter2' });
    expect(Object.keys(before).filter((name) => /^(SIGNALDB|npm|JEST|NODE)_/.test(name))).toEqual([]);
    expect(await round(ids(12, 13, 14))).toEqual([{ id: 12 }, { id: 14 }]);
    expect(bench.rejected).toEqual([{ rows: [{ id: 13 }], reason: 'unlucky' }]);
    expect(relayed).toBe(0);

    process.kill(Number(before.pid), 'SIGKILL');
    const after = await environment();
    expect(after.pid).not.toBe(before.pid);
    const floats = tableFromArrays({ id: Float64Array.of(0.5) });
    await expect(a.describe(floats.schema)).rejects.toThrow(/connection is refused.*column "id"/);
    await expect(round({ eventType: arrowBatchType, rows: floats.batches[0]! })).rejects.toThrow('column "id"');
    await b.close();
    expect(() => process.kill(Number(after.pid), 0)).toThrow('ESRCH');
    expect([...bench.registered.keys()]).toEqual(['default/test/a/a-0']);
  });

  it.each([
    [{ command: ['no-such-program'] }, '"no-such-program" can\'t be started'],
    [
      { command: ['sh', '-c', 'echo no licence; exit 3'], restart_policy: 'never' },
      'exit code 3. Its last output: no licence',
    ],
    [{ image: 'example' }, 'an image runs only on Kubernetes'],
  ])('say why %j does not start', async (step, message) => {
    await using bench = new StepBench();
    await expect(bench.one('sinks', step)).rejects.toThrow(message);
  });

  it('end when their runner is killed', async () => {
    const server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    const child = `require('net').connect(${(server.address() as { port: number }).port}, '127.0.0.1')`;
    const program = `
      import { spawn } from 'node:child_process';
      import { guardGroup } from ${JSON.stringify(join(import.meta.dirname, '..', 'launch', 'watchdog.ts'))};
      guardGroup(spawn(process.execPath, ['-e', ${JSON.stringify(child)}], { detached: true }).pid);
      console.log('guarded');`;
    const runner = spawn(process.execPath, ['--input-type=module', '-e', program]);
    const [[socket]] = await Promise.all([once(server, 'connection'), once(runner.stdout, 'data')]);
    runner.kill('SIGKILL');
    await once(socket.resume(), 'close');
    expect(socket.destroyed).toBe(true);
    server.close();
  });
});

describe("components of flowctl's Go SDK", () => {
  it('pass events with their ids and cursors, and a source resumes', async () => {
    const [requests, consumed]: [sdk.StreamRequest[], sdk.Event[]] = [[], []];
    const getInfo = () => ComponentInfo.fromPartial({});
    const eventOf = (ledgerSequence: bigint) =>
      sdk.Event.fromPartial({
        id: `e${ledgerSequence}`,
        type: 'ledger',
        payload: Buffer.from('x'),
        stellarCursor: { ledgerSequence },
      });
    const server = createGrpcServer()
      .addService(sdk.SourceServiceService, {
        getInfo,
        async *streamEvents(request) {
          requests.push(request);
          yield* [1n, 2n, 3n].map(eventOf);
        },
      })
      .addService(sdk.ProcessorServiceService, {
        getInfo,
        async *process(events) {
          for await (const event of events) if (event.id !== 'e2') yield event;
        },
      })
      .addService(sdk.ConsumerServiceService, {
        getInfo,
        async consume(events) {
          for await (const event of events) consumed.push(event);
          return sdk.ConsumeResponse.fromPartial({});
        },
      });
    const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
    await using bench = new StepBench();
    const step = { type: 'component', config: { endpoint: `127.0.0.1:${port}`, params: { start_ledger: 1 } } };
    const [processor, sink] = [await bench.one('processors', step), await bench.one('sinks', step)];
    const readAll = async (start: string | undefined, emit: (batch: Batch) => Promise<void>) => {
      const source = await bench.one('sources', step);
      let from = start;
      while ((await source.poll(from)) !== 'ended')
        from = await source.read({ from, to: undefined, rowsMax: 100 }, emit);
      return from;
    };
    const position = await readAll(undefined, (batch) => processor.process(batch, sink.write));
    await until(() => consumed.length === 2);
    expect(consumed).toEqual([1n, 3n].map(eventOf));
    await readAll(position, bench.emit);
    expect(requests).toEqual([
      { params: { start_ledger: '1' }, resume: false, resumeToken: '' },
      { params: { start_ledger: '3' }, resume: true, resumeToken: 'e3' },
    ]);
    await server.close({ graceMs: 0 });
  });
});
