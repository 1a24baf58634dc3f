// SignalDB within a command.
import { once } from 'node:events';
import { print } from '@signaldb/operations';
import { createLogger, createMetrics, createReadiness, type Logger } from '@signaldb/runtime';
import { orAfter, pause } from '@signaldb/runtime/async';
import type { ApiConfig } from '../api-client.ts';
import type { SignaldbConfig } from '../config.ts';
import { createSignaldb, type Signaldb } from '../create-signaldb.ts';

const startMsMax = 60_000;

/** Starts all services, runs `use` when they are ready, and stops them. Ctrl-C ends it early. */
export async function withLocalServer(
  config: SignaldbConfig,
  use: (signaldb: Signaldb, logger: Logger) => Promise<void>,
): Promise<void> {
  const logger = createLogger({ ...config.log, name: 'signaldb' });
  const readiness = createReadiness();
  const failed = Promise.withResolvers<never>();
  const signaldb = await createSignaldb({ config, logger, readiness, metrics: createMetrics(), fail: failed.reject });
  const done = new AbortController();
  async function whenReady(): Promise<void> {
    const { host } = signaldb.runner;
    if (!host) throw new Error('Pipelines are turned off. Set runner.enabled.');
    const isReady = () => ['acceptor', 'writer', 'querier', 'runner'].every((role) => host.membership.pick(role));
    while (!isReady() && !done.signal.aborted) await pause(20);
  }
  try {
    const stopped = ['SIGINT', 'SIGTERM'].map((name) => once(process, name, { signal: done.signal }));
    const used = orAfter(whenReady(), startMsMax).then(() => use(signaldb, logger));
    await Promise.race([used, failed.promise, ...stopped]);
  } finally {
    done.abort();
    await signaldb.close();
  }
}

/** `signaldb run --local`: the server of the settings, with the file among the operator's own. */
export function runLocally(
  config: SignaldbConfig,
  file: string,
  follow: (reached: Pick<ApiConfig, 'router' | 'url'>) => Promise<void>,
): Promise<void> {
  // The pipeline's state would be lost among the services' notes.
  const log = config.log.level === 'auto' ? { ...config.log, level: 'warn' } : config.log;
  const runner = { ...config.runner, files: [...new Set([...config.runner.files, file])] };
  return withLocalServer({ ...config, runner, log } as SignaldbConfig, async (signaldb) => {
    await signaldb.runner.settingsApplied;
    const { httpPort, flightPort } = signaldb.router;
    print(
      `SignalDB runs in this process, with its data in ${config.dataDir} and Flight SQL on port ${flightPort}. Ctrl-C stops it.`,
    );
    await follow({ router: { ...config.router, httpPort }, url: undefined });
  });
}
