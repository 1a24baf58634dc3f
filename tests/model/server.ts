// The single process of SignalDB, with commands that let the test decide when rows are committed and files are
// compacted.
import { setTimeout as sleep } from 'node:timers/promises';
import { runService } from '@signaldb/runtime';
import { createSignaldb, signaldbConfig } from '@signaldb/signaldb';
import type { Command, Reply, ServerPorts } from './server-messages.ts';

const tell = (reply: Reply) => process.send!(reply);

await runService({
  name: 'signaldb',
  description: 'all of SignalDB in one process, for the model test',
  config: signaldbConfig,
  async start({ config, readiness, shutdown, ...deps }) {
    const signaldb = shutdown.add('services', await createSignaldb({ ...deps, readiness, config }));
    const { acceptor, writer, router, flowctl } = signaldb;
    const commands: Readonly<Record<Command, () => Promise<void>>> = {
      commit: () => writer.flush(),
      maintain: () => writer.maintain(),
    };
    process.on('message', (command: Command) => {
      commands[command]().then(
        () => tell({ done: command }),
        (error: Error) => tell({ failed: command, reason: error.stack ?? error.message }),
      );
    });
    const ports: ServerPorts = {
      otlpGrpc: acceptor.otlpGrpcPort,
      otlpHttp: acceptor.otlpHttpPort,
      acceptorFlight: acceptor.flightPort,
      tempo: router.httpPort,
      flight: router.flightPort,
      catalog: flowctl.httpPort,
    };
    // `started` becomes true only after this function has returned.
    const isReady = async () =>
      Object.entries((await readiness.report()).checks).every(([name, state]) => name === 'started' || state === 'ok');
    void (async () => {
      do await sleep(20);
      while (!(await isReady()));
      tell({ ports });
    })();
  },
});
process.on('disconnect', () => process.exit(1));
