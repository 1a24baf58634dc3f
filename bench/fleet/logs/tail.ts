// Follows a namespace's lines in each store while the cluster sends in real time.
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { uncompressed } from '../../kit/sender.ts';
import { pause } from '../../kit/system.ts';
import { type LogServer, nanosecondsOf } from '../../logs/ask.ts';
import { runTimeMsOf } from '../../process-usage.ts';
import { figure } from '../../report.ts';
import { linesBySecond } from './lines.ts';
import { tailed, tailSelectors } from './queries.ts';
import { sendLines } from './send.ts';

const seconds = 10;
/** VictoriaLogs holds lines back for five seconds, so that it misses no late ones. */
const lastLinesMs = 8000;

type OnLine = (timeNs: string) => void;

function tailSignaldb(apiUrl: string, start: number, onLine: OnLine, signal: AbortSignal): void {
  const parameters = new URLSearchParams({ query: tailSelectors[0], start: String(start) });
  const socket = new WebSocket(`${apiUrl.replace('http', 'ws')}/loki/api/v1/tail?${parameters}`);
  socket.onmessage = ({ data }) => {
    for (const { values } of JSON.parse(data).streams) for (const [timeNs] of values) onLine(timeNs);
  };
  signal.addEventListener('abort', () => socket.close());
}

async function tailVictoriaLogs(apiUrl: string, onLine: OnLine, signal: AbortSignal): Promise<void> {
  const url = `${apiUrl}/select/logsql/tail?${new URLSearchParams({ query: tailSelectors[1] })}`;
  try {
    const { body } = await fetch(url, { signal, headers: uncompressed });
    for await (const row of createInterface(Readable.from(body!))) onLine(nanosecondsOf(JSON.parse(row)._time));
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}

/** Sends for some seconds, and waits for the last lines. Returns each server's CPU time for a second of lines. */
async function send(servers: readonly (LogServer & { otlpUrl: string })[], start: number): Promise<number[]> {
  const before = servers.map(({ pid }) => runTimeMsOf(pid));
  const urls = servers.map(({ otlpUrl }) => otlpUrl);
  await sendLines(urls, linesBySecond(start, seconds), true);
  await pause(lastLinesMs);
  return servers.map(({ pid }, i) => (runTimeMsOf(pid) - before[i]!) / seconds);
}

/** Returns the rows of a table. A tail that misses or repeats a line makes the benchmark fail. */
export async function measureTail(servers: readonly (LogServer & { otlpUrl: string })[]): Promise<string[][]> {
  const nextSecond = () => Math.ceil(Date.now() / 1000);
  // The first lines make a process compile its code.
  await send(servers, nextSecond());
  const without = await send(servers, nextSecond());
  const start = nextSecond();
  const end = new AbortController();
  const tails = servers.map(({ apiUrl }, i) => {
    const [times, delaysMs]: [string[], number[]] = [[], []];
    const onLine: OnLine = (timeNs) => {
      // A tail of VictoriaLogs begins some seconds in the past.
      if (Number(timeNs) / 1e9 < start) return;
      times.push(timeNs);
      delaysMs.push(Date.now() - Number(timeNs) / 1e6);
    };
    const done =
      i === 0 ? tailSignaldb(apiUrl, start, onLine, end.signal) : tailVictoriaLogs(apiUrl, onLine, end.signal);
    return { times, delaysMs, done };
  });
  const withTail = await send(servers, start).finally(() => end.abort());
  await Promise.all(tails.map(({ done }) => done));
  const expected = [...linesBySecond(start, seconds)].flat().filter(({ container }) => container.namespace === tailed);
  for (const [i, { times }] of tails.entries()) {
    if (times.sort().join() === expected.map(({ timeNs }) => timeNs).join()) continue;
    console.log(`the tail of ${servers[i]!.name} has other lines: ${times.length} for ${expected.length}`);
    process.exitCode = 1;
  }
  const median = (values: number[]) => values.sort((a, b) => a - b)[values.length >> 1] ?? NaN;
  return [
    ["a namespace's live tail", ...servers.map(({ name }) => name)],
    ['median age of a line at the client, ms', ...tails.map(({ delaysMs }) => figure(median(delaysMs)))],
    ['CPU ms a second: ingest', ...without.map(figure)],
    ['CPU ms a second: ingest and tail', ...withTail.map(figure)],
  ];
}
