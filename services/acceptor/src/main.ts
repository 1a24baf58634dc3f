import { clusterConfig, enterCluster } from '@signaldb/access/enter-cluster';
import { defineConfig, openDataDir, path, runService } from '@signaldb/runtime';
import { threadScheduler } from '@signaldb/runtime/scheduler';
import { createAcceptor } from './acceptor.ts';
import { acceptorConfig } from './config.ts';
import { walCommands } from './wal/wal-commands.ts';

const config = defineConfig({
  ...clusterConfig,
  dataDir: path().default('./data/acceptor').describe('Directory of the write-ahead log'),
  acceptor: acceptorConfig,
});

await runService({
  name: 'acceptor',
  description: 'receives OTLP and Flight writes, stores them in its write-ahead log, and sends them to a writer',
  config,
  commands: walCommands({ shape: config.shape, folder: '' }),
  // The acceptor passes its rows on before it ends. The remaining time is for the delay before that, and for closing.
  shutdownMs: ({ acceptor }) => Math.max(9000, acceptor.stopDelayMs + acceptor.drainMsMax + 4000),
  async start(context) {
    threadScheduler.reserveCores();
    const deps = { ...openDataDir(context), ...enterCluster(context) };
    const { shutdown, config } = context;
    const acceptor = shutdown.add('acceptor', await createAcceptor({ ...deps, config: config.acceptor }));
    shutdown.addDelay(config.acceptor.stopDelayMs);
    shutdown.add('keep-alive', { close: acceptor.endKeepAlive });
  },
});
