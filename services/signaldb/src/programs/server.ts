import { isLoopback, programVersion, runService } from '@signaldb/runtime';
import { signaldbConfig } from '../config.ts';
import { createSignaldb } from '../create-signaldb.ts';
import { greeting } from '../greeting.ts';
import { program } from '../program.ts';

export const run = (): Promise<void> =>
  runService({
    ...program,
    config: signaldbConfig,
    commands: async () => (await import('../commands.ts')).commands,
    async start({ config, opsPort, shutdown, whenIdle, ...deps }) {
      const signaldb = shutdown.add('services', await createSignaldb({ ...deps, config }));
      const { acceptor, router, flowctl, storeUrl } = signaldb;
      whenIdle(signaldb.preload, signaldb.warmUp);
      process.stdout.write(
        greeting({
          version: programVersion,
          storeUrl,
          dataDir: config.dataDir,
          otlpGrpcPort: acceptor.otlpGrpcPort,
          otlpHttpPort: acceptor.otlpHttpPort,
          tempoPort: router.httpPort,
          flightPort: router.flightPort,
          catalogPort: flowctl.httpPort,
          controlPlanePort: flowctl.grpcPort,
          opsPort,
          hasTls: config.tls.certFile !== undefined,
          hasUsers: config.auth.file !== undefined,
          isOpenToNetwork: !isLoopback(config.acceptor.host) || !isLoopback(config.router.host),
        }),
      );
    },
  });
