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

type Server = LogServer & { readonly otlpUrl: string };

/** Sends for some seconds, and waits for the last lines. Returns the server's CPU time for a second of lines. */
async function send({ pid, otlpUrl }: Server, start: number, clockBackMs: number): Promise<number> {
  const before = runTimeMsOf(pid);
  await sendLines([otlpUrl], linesBySecond(start, seconds), { isRealTime: true, clockBackMs });
  await pause(lastLinesMs);
  return (runTimeMsOf(pid) - before) / seconds;
}

/** A tail that misses or repeats a line makes the benchmark fail. */
async function measureOne(server: Server, isSignaldb: boolean, clockBackMs: number) {
  const now = () => Date.now() - clockBackMs;
  const nextSecond = () => Math.ceil(now() / 1000);
  // The first lines make a process compile its code.
  await send(server, nextSecond(), clockBackMs);
  const without = await send(server, nextSecond(), clockBackMs);
  const start = nextSecond();
  const end = new AbortController();
  const [times, delaysMs]: [string[], number[]] = [[], []];
  const onLine: OnLine = (timeNs) => {
    // A tail of VictoriaLogs begins some seconds in the past.
    if (Number(timeNs) / 1e9 < start) return;
    times.push(timeNs);
    delaysMs.push(now() - Number(timeNs) / 1e6);
  };
  const { apiUrl, name } = server;
  const done = isSignaldb
    ? tailSignaldb(apiUrl, start, onLine, end.signal)
    : tailVictoriaLogs(apiUrl, onLine, end.signal);
  const withTail = await send(server, start, clockBackMs).finally(() => end.abort());
  await done;
  const expected = [...linesBySecond(start, seconds)].flat().filter(({ container }) => container.namespace === tailed);
  if (times.sort().join() !== expected.map(({ timeNs }) => timeNs).join()) {
    console.log(`the tail of ${name} has other lines: ${times.length} for ${expected.length}`);
    process.exitCode = 1;
  }
  return { delayMs: delaysMs.sort((a, b) => a - b)[delaysMs.length >> 1] ?? NaN, without, withTail };
}

/**
 * Returns the rows of a table. The servers take turns, because a tail needs lines with the time of its server's clock.
 * @param clockBackMs how far the clock of SignalDB, which is the first server, is behind the machine's
 */
export async function measureTail(servers: readonly Server[], clockBackMs: number): Promise<string[][]> {
  const tails = [];
  for (const [i, server] of servers.entries()) tails.push(await measureOne(server, i === 0, i === 0 ? clockBackMs : 0));
  return [
    ["a namespace's live tail", ...servers.map(({ name }) => name)],
    ['median age of a line at the client, ms', ...tails.map(({ delayMs }) => figure(delayMs))],
    ['CPU ms a second: ingest', ...tails.map(({ without }) => figure(without))],
    ['CPU ms a second: ingest and tail', ...tails.map(({ withTail }) => figure(withTail))],
  ];
}
