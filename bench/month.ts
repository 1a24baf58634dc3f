// `npm run bench month`: measures cold queries over copies of one real hour, in a bucket with S3's latency. The first run
// ingests that hour into `--dir`, and later runs use it again. A failed query or a wrong result fails the run.
// month/README.md has the parts and flags, and says what is real.
import { rmSync } from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { openOriginal } from './month/copies/original.ts';
import { rebuild, rollUpsOf } from './month/copies/roll-ups.ts';
import { type CopiedTable, copyTable } from './month/copies/table.ts';
import { signals as allSignals } from './month/hour/ingest.ts';
import { hour } from './month/times.ts';
import { casesOf, customCase, metricDays } from './month/wide/cases.ts';
import { costsOf } from './month/wide/costs.ts';
import { figureTitles, measure, registerTables } from './month/wide/stage.ts';
import { userPath } from './program.ts';
import { hardware, printTable } from './report.ts';

export async function main(args: string[]): Promise<void> {
  const cacheDir = join(homedir(), '.cache', 'signaldb');
  const text = (value: string) => ({ type: 'string', default: value }) as const;
  const { values } = parseArgs({
    args,
    options: {
      dir: text(join(cacheDir, 'month')),
      days: text('30'),
      latency: text('30'),
      parts: text('maintain,recent,month,year,steps,panels,console,views,narrow'),
      // Only the queries whose names match this regular expression.
      only: text(''),
      minute: text(`${new Date().getUTCMinutes()}`),
      once: { type: 'boolean', default: false },
      path: text(''),
      signals: text(allSignals.join()),
      segments: text(''),
      rebuild: text(''),
      profile: text(''),
      reads: { type: 'boolean', default: false },
      requests: { type: 'boolean', default: false },
    },
  });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.once(signal, () => process.exit(1));
  const dir = userPath(values.dir);
  const [days, latencyMs] = [Number(values.days), Number(values.latency)];
  const only = new RegExp(values.only);
  const end = hour * Math.floor(Date.now() / 1000 / hour) + 60 * Number(values.minute);
  const byPart = casesOf(end, days, values.reads || values.requests);
  const parts = values.path ? [] : values.parts.split(',');
  const known = ['maintain', 'merge', ...Object.keys(byPart), 'narrow'];
  const unknown = parts.find((part) => !known.includes(part));
  if (unknown !== undefined) throw new Error(`there is no part "${unknown}"; --parts takes ${known.join(', ')}`);
  // These search for traces, which the stand-ins for the index of ids lack. So they get tables without that index.
  const { searching = [], others = [] } = Object.groupBy(parts, (part) =>
    ['panels', 'console', 'views'].includes(part) ? 'searching' : 'others',
  );
  if (searching.length > 0 && others.length > 0) {
    for (const own of [others, searching]) await main([...args, '--parts', own.join()]);
    return;
  }
  const signals = allSignals.filter((signal) => values.signals.split(',').includes(signal));
  const cases = (
    values.path ? [customCase(values.path, end, days)] : parts.flatMap((part) => byPart[part] ?? [])
  ).filter((one) => only.test(one.name) && signals.includes(one.signals[0]!));

  const tables: CopiedTable[] = [];
  for (const signal of signals) {
    const isMerged = signal === 'metrics' && parts.includes('merge');
    if (!parts.includes('maintain') && !isMerged && !cases.some((one) => one.signals.includes(signal))) continue;
    const original = await openOriginal(dir, signal);
    await rebuild(original, values.rebuild.split(','));
    const rollUps = await rollUpsOf(original, new RegExp(values.segments));
    tables.push(
      await copyTable(
        original,
        rollUps,
        Math.floor(end / hour),
        signal === 'metrics' ? Math.max(days, metricDays) : days,
        searching.length === 0,
      ),
    );
  }
  if (parts.includes('maintain')) printTable(costsOf(tables));
  const ofMetrics = tables.find(({ original }) => original.signal === 'metrics');
  if (ofMetrics && parts.includes('merge'))
    printTable(await (await import('./month/merge-day.ts')).mergeDay(ofMetrics));
  if (cases.length > 0) {
    const profile = values.profile ? userPath(values.profile) : undefined;
    const stage = {
      dir: await mkdtemp(join(dir, 'run-')),
      tables,
      latencyMs,
      profile,
      printsReads: values.reads,
      mayRepeat: !values.once,
    };
    process.once('exit', () => rmSync(stage.dir, { recursive: true, force: true, maxRetries: 3 }));
    await registerTables(stage);
    const rows = [['query', ...figureTitles]];
    for (const {
      name,
      signals: [signal],
      workOn,
    } of cases)
      rows.push(
        await measure(stage, name, workOn(tables.find(({ original }) => original.signal === signal)!.original)),
      );
    console.log(`\nRanges end at minute ${(end / 60) % 60} of the hour; ${latencyMs} ms of latency; ${hardware()}.`);
    printTable(rows);
  }
  if (parts.includes('narrow')) await (await import('./month/narrow.ts')).compareNarrowMonth(days);
}
