// `npm run bench week [-- --victoria-metrics PATH --victoria-logs PATH]`: measures the panels of a dashboard over an hour,
// a day and a week, beside the peers. The first run stores the data in `--dir`, and later runs use it again.
import { cp } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { peakMemoryOf, untilIdle } from './process-usage.ts';
import { type PeerProcess, programAt } from './program.ts';
import { figure, hardware, printTable } from './report.ts';
import { logqlPanels } from './week/logql.ts';
import { askAll, firstAndRefreshed, scanTimes, showRecentHours, spansOfTime } from './week/measure.ts';
import { onCopy } from './week/on-copy.ts';
import { promqlPanels } from './week/promql.ts';
import { signals as allSignals, type Signal, sparseTenant } from './week/requests.ts';
import { maintain, type PeerName, peers, storedWeek, storePeer } from './week/stored.ts';
import { traceqlPanels } from './week/traceql.ts';

export async function main(args: string[]): Promise<void> {
  const text = (value: string) => ({ type: 'string', default: value }) as const;
  const { values } = parseArgs({
    args,
    options: {
      dir: text(join(homedir(), '.cache', 'signaldb', 'week')),
      spans: text('10000000'),
      lines: text('10000000'),
      series: text('4000'),
      'victoria-metrics': { type: 'string' },
      'victoria-logs': { type: 'string' },
      // Only these are stored, if the directory lacks them, and measured.
      signals: text(allSignals.join()),
      refreshes: text('3'),
      // What to do: the last part needs `taskset`.
      parts: text('maintain,hour,day,all,sparse,store,cores'),
      // Only the panels whose names match this regular expression.
      panels: text(''),
      // Whether the systems first show the panels over recent hours, as servers that have run for a while.
      running: { type: 'boolean', default: false },
      // Of the part `store`, in milliseconds.
      latency: text('20'),
    },
  });
  // npm runs scripts in the root directory, and names the user's directory in INIT_CWD.
  const dir = resolve(process.env.INIT_CWD ?? '.', values.dir);
  const parts = new Set(values.parts.split(','));
  const signals = allSignals.filter((signal) => values.signals.split(',').includes(signal));
  if (signals.length !== values.signals.split(',').length)
    throw new Error(`--signals must list some of ${allSignals.join()}, not "${values.signals}"`);
  const panels = [...promqlPanels, ...logqlPanels, ...traceqlPanels].filter(
    ({ name, signal }) => signals.includes(signal) && new RegExp(values.panels).test(name),
  );
  const programs = (Object.keys(peers) as PeerName[]).flatMap((name) =>
    values[name] && signals.includes(peers[name].signal) ? [[name, programAt(values[name])] as const] : [],
  );
  const report = (title: string, rows: string[][]) => {
    console.log(`\n${title}; ${hardware()}.`);
    printTable(rows);
  };
  const rowsOf = (own: typeof panels, ...columns: number[][][]) =>
    own.map(({ name }, i) => [name, ...columns.map((times) => figure(times[i]![0]!))]);

  const sizes = { spans: Number(values.spans), lines: Number(values.lines), series: Number(values.series) };
  const week = await storedWeek(dir, sizes, signals, async (system, week, stored) => {
    const own = panels.filter(({ signal }) => stored.includes(signal));
    const times = await askAll({ week, panels: own, seconds: Infinity, system });
    report('All days, right after ingest', [['ms', 'first time'], ...rowsOf(own, times)]);
  });
  for (const [name, program] of programs) await storePeer(dir, name, program, week);

  if (parts.has('maintain')) {
    const rows = (await maintain(dir, signals)).map(({ table, files, data, side }) => [
      table,
      ...[files, data / 1e6, (100 * side) / data].map(figure),
    ]);
    report('After maintenance', [['table', 'data files', 'their MB', 'side files, %'], ...rows]);
  }
  for (const [name, seconds] of Object.entries(spansOfTime).filter(([name]) => parts.has(name)))
    await onCopy(dir, {}, async (system, copy) => {
      const running: Partial<Record<Signal, PeerProcess>> = {};
      try {
        for (const [name, program] of programs) {
          await cp(join(dir, name), join(copy, name), { recursive: true });
          running[peers[name].signal] = await peers[name].start(program, join(copy, name));
        }
        const dashboard = { week, panels, seconds, system, peers: running };
        if (values.running) await showRecentHours(dashboard);
        for (const one of [...Object.values(running), system]) await untilIdle(one);
        const rows = await firstAndRefreshed(dashboard, Number(values.refreshes));
        report(`Range: ${name}; peak memory ${figure(peakMemoryOf(system.pid) / 2 ** 20)} MiB`, rows);
      } finally {
        await Promise.all(Object.values(running).map((peer) => peer.end()));
      }
    });
  if (parts.has('sparse') && signals.includes('traces')) {
    const own = panels.filter(({ signal }) => signal === 'traces');
    const timesOf = (tenant: string) =>
      onCopy(dir, {}, (system) => askAll({ week, panels: own, seconds: Infinity, system, tenant }));
    const rows = rowsOf(own, await timesOf(sparseTenant), await timesOf('default'));
    report('All days, first time', [['ms', `${figure(week.spans / 5)} spans`, figure(week.spans)], ...rows]);
  }
  if (parts.has('store')) {
    const times = await onCopy(dir, { latencyMs: Number(values.latency) }, (system) =>
      askAll({ week, panels, seconds: Infinity, system }),
    );
    report(`All days, ${values.latency} ms of latency`, [['ms', 'empty caches'], ...rowsOf(panels, times)]);
  }
  if (parts.has('cores') && signals.includes('logs')) {
    const rows = [['cores', 'a scan, ms', 'p99 of acknowledgements: idle', 'during the scan']];
    for (const cores of ['0', '0,1']) {
      const times = await onCopy(dir, { launcher: ['taskset', '-c', cores] }, (system) => scanTimes(system, week));
      rows.push([String(cores.split(',').length), ...times.map(figure)]);
    }
    report('A count after `logfmt` over all lines', rows);
  }
}
