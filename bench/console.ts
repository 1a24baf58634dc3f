// `npm run bench console [-- --dir FOLDER --spans 1000000 --lines 2000000 --series 50000]`: measures how long Chromium
// takes to draw each page of the console. With `--dir`, the data stays in that folder, and later runs use it again.
// With `--week DIRECTORY`, it measures over a copy of the data of `npm run bench week`, with all days as the range.
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { startBrowser, Tab } from '../tests/interop/console/browser.ts';
import { firstTraceId, startIn, storedIn } from './console/data.ts';
import { draw } from './console/draw.ts';
import { type ShownData, type View, viewsOf } from './console/views.ts';
import type { System } from './kit/system.ts';
import { cpuOf, untilIdle } from './process-usage.ts';
import { figure, hardware, printTable } from './report.ts';
import { onCopy } from './week/on-copy.ts';
import { requestsOf, secondsOf, type Week } from './week/requests.ts';

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      dir: { type: 'string' },
      week: { type: 'string' },
      spans: { type: 'string', default: '1000000' },
      lines: { type: 'string', default: '2000000' },
      series: { type: 'string', default: '50000' },
      // Only the views whose names match this regular expression.
      views: { type: 'string', default: '' },
      // Prints when each request began and ended.
      requests: { type: 'boolean', default: false },
    },
  });
  const report = async (when: string, system: System, data: ShownData) => {
    const views = viewsOf(data).filter(({ name }) => new RegExp(values.views).test(name));
    const table = await measure(system, data, views, values.requests);
    const [spans, lines, series] = [data.spans, data.lines, data.series].map(figure);
    console.log(`\n${when}: ${spans} spans, ${lines} log lines, ${series} series; ${hardware()}. Times are in ms.`);
    printTable(table);
  };
  // npm runs scripts in the root folder, and names the user's folder in INIT_CWD.
  const [kept, week] = [values.dir, values.week].map((path) => path && resolve(process.env.INIT_CWD ?? '.', path));
  if (week) {
    const data = await weekIn(week);
    return onCopy(week, {}, (system) => report('A week', system, data));
  }
  const folder = kept || (await mkdtemp(join(tmpdir(), 'signaldb-bench-console-')));
  try {
    const sizes = { spans: Number(values.spans), lines: Number(values.lines), series: Number(values.series) };
    const data = await storedIn(folder, sizes, (system, stored) => report('After ingest', system, stored));
    const system = await startIn(folder);
    await report('After a restart', system, data).finally(system.stop);
  } finally {
    if (!kept) await rm(folder, { recursive: true, force: true });
  }
}

async function weekIn(dir: string): Promise<ShownData> {
  const week: Week = JSON.parse(await readFile(join(dir, 'week.json'), 'utf8'));
  const start = week.end - secondsOf.traces;
  const [first] = requestsOf(week, 'traces', start, secondsOf.traces);
  return { ...week, fromMs: 1000 * start, toMs: 1000 * week.end, traceId: firstTraceId(first!) };
}

/** Opens each view for the first time, and then each again. */
async function measure(system: System, data: ShownData, views: readonly View[], printsRequests: boolean) {
  await using browser = await startBrowser();
  const tab = await Tab.open(browser, system.tempoUrl);
  const frame = ['loading the console'];
  for (const load of [() => tab.visit('none'), () => tab.page.reload()]) {
    await untilIdle(system);
    const [startMs, before] = [performance.now(), cpuMsOf(system)];
    await load();
    await tab.sees('There is no such page');
    frame.push('', ...[performance.now() - startMs, cpuMsOf(system) - before].map(figure));
  }
  const rows = views.map(({ name }) => [name]);
  // The range moves on between the rounds, as "Last hour" does.
  for (const laterMs of [0, 20_000])
    for (const [i, { name, path, params, content }] of views.entries()) {
      const range = { from: String(data.fromMs + laterMs), to: String(data.toMs + laterMs) };
      const before = cpuMsOf(system);
      const drawing = await draw(tab, `#/${path}?${new URLSearchParams({ ...params, ...range })}`, content);
      rows[i]!.push(...[drawing.contentMs, drawing.completeMs, cpuMsOf(system) - before].map(figure));
      for (const { url, startMs, endMs } of printsRequests ? drawing.requests : [])
        console.error(`${name}: ${Math.round(startMs)} to ${Math.round(endMs)} ms: ${url}`);
      for (const problem of drawing.problems) {
        console.log(`${name}: ${problem}`);
        process.exitCode = 1;
      }
    }
  const headings = (round: string) => [`${round}: content`, 'complete', 'CPU of the server'];
  return [['view', ...headings('cold'), ...headings('repeated')], frame, ...rows];
}

const cpuMsOf = ({ pid }: System): number => cpuOf(pid).total * 1000;
