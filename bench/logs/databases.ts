// The peer for logs. It takes OTLP over HTTP.

import { freePorts } from '@signaldb/runtime/testing/free-ports';
import { uncompressed } from '../kit/sender.ts';
import { untilIdle } from '../process-usage.ts';
import { launchPeer, type PeerProcess } from '../program.ts';

const sum = (numbers: readonly (number | string)[]): number =>
  numbers.reduce<number>((total, n) => total + Number(n), 0);

async function get(url: string): Promise<string> {
  const response = await fetch(url, { headers: uncompressed });
  const text = await response.text();
  if (!response.ok) throw new Error(`${url} answered ${response.status}: ${text.slice(0, 300)}`);
  return text;
}

/** It flushes and merges at intervals of up to five seconds. */
const idleMs = 5000;

/** Starts VictoriaLogs with its defaults, so that only this machine can reach it. */
export async function startVictoriaLogs(program: string, dir: string): Promise<PeerProcess> {
  const address = `127.0.0.1:${(await freePorts(1))[0]}`;
  const url = `http://${address}`;
  const args = [
    ...[`-storageDataPath=${dir}`, `-httpListenAddr=${address}`, '-retentionPeriod=10y'],
    ...['-search.maxQueryDuration=5m', '-loggerLevel=FATAL'],
  ];
  const peer = await launchPeer('VictoriaLogs', program, args, `${url}/health`);
  return {
    ...peer,
    otlpUrl: `${url}/insert/opentelemetry/v1/logs`,
    async flush(lines) {
      await get(`${url}/internal/force_flush`);
      // It writes its parts from memory every five seconds.
      if (lines > 0) await untilIdle(peer, idleMs);
    },
    async compact() {
      await get(`${url}/internal/force_merge`);
      await untilIdle(peer, idleMs);
      return sum(
        [...(await get(`${url}/metrics`)).matchAll(/^vl_data_size_bytes\S* (\S+)$/gm)].map(([, bytes]) => bytes!),
      );
    },
    apiUrl: url,
  };
}
