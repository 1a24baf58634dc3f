import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { retry } from '@signaldb/runtime/async';
import { freePorts } from '@signaldb/runtime/testing/free-ports';
import { openStore } from '../open-store.ts';

/** Microsoft's emulator of Blob Storage on this machine, with the settings of its one container. */
export interface Azurite extends AsyncDisposable {
  readonly url: string;
  readonly endpoint: string;
  readonly secretKey: string;
}

/** Starts it with its data in memory. @param program the path of `azurite-blob` */
export async function startAzurite(program: string, cwd: string): Promise<Azurite> {
  const [port] = await freePorts(1);
  const secretKey = btoa('the key of the tests');
  const flags = ['--inMemoryPersistence', '--disableTelemetry', '--skipApiVersionCheck', '--silent'];
  const server = spawn(process.execPath, [program, '--blobHost', '127.0.0.1', '--blobPort', `${port}`, ...flags], {
    cwd,
    stdio: ['ignore', 'ignore', 'inherit'],
    env: { AZURITE_ACCOUNTS: `signaldb:${secretKey}` },
  });
  const exit = once(server, 'exit');
  const stop = async () => {
    server.kill('SIGKILL');
    await exit;
  };
  const url = 'abfss://test@signaldb.dfs.core.windows.net';
  const access = { endpoint: `http://127.0.0.1:${port}/signaldb`, secretKey };
  const store = openStore(url, { ...access, createBucket: true });
  await retry(() => store.ready(), { when: () => server.exitCode === null, msMax: 120_000, backoff: {} }).catch(
    (error) => stop().then(() => Promise.reject(error)),
  );
  return { url, ...access, [Symbol.asyncDispose]: stop };
}
