// Copies a time range hour by hour, oldest first. Each batch is compared with SignalDB, and only its missing rows are
// written. So a crash or a second run doubles no row. docs/send/import.md lists the cases in which a sender can.
import { pause } from '@signaldb/runtime/async';
import { type Checkpoint, readCheckpoint, removeCheckpoint, writeCheckpoint } from './checkpoint.ts';
import { Origins } from './origins.ts';
import { durationText, numberText, type Progress } from './progress.ts';
import { checkRetention, type Expiry, isOlder, startWithin } from './retention.ts';
import type { Server } from './server.ts';
import { type Batch, type BlindSpots, type Source, timeText, type Window } from './source.ts';
import { countRows, writeRows } from './target.ts';

export interface ImportOptions {
  readonly source: Source;
  readonly target: Server;
  /** Default: the source's oldest row. */
  readonly startMs: number | undefined;
  readonly endMs: number;
  /** Whether `--match` selects the rows. */
  readonly isSelection: boolean;
  readonly stateFile: string;
  /** Tells this import's state file from that of another one. */
  readonly id: string;
  readonly rowsPerSecondMax?: number | undefined;
  /** Only compares. It neither reads nor writes the state file. */
  readonly dryRun: boolean;
  readonly progress: Progress;
}

/** One run of the command. Only `state` outlasts it. */
interface Run {
  readonly state: Checkpoint;
  readonly blindSpots: BlindSpots;
  readonly expiry: Expiry;
  readonly lacking: Origins;
  written: number;
  /** When the next request may be written, by `performance.now`. */
  dueMs: number;
}

/** SignalDB's tables are partitioned by hour, so the rows of a window go into one file. */
const hourMs = 3_600_000;
/** A sender that writes to both systems has usually delivered a row after this time. */
const deliveryMs = 60_000;
/** The time between two batches counts as a pause of the writes, up to this much. */
const creditMsMax = 1000;
const problemsShown = 10;

/** @throws Error with cause and remedy if the import can't go on, or if SignalDB lacks rows at its end or won't keep them */
export async function runImport(options: ImportOptions): Promise<void> {
  const { source, target, stateFile, dryRun, progress } = options;
  const saved = dryRun ? undefined : readCheckpoint(stateFile, options.id);
  const state = saved ?? (await firstCheckpoint(options));
  const expiry = await checkRetention({ ...options, startMs: state.startMs, isContinued: saved !== undefined });
  const blindSpots = (await source.blindSpots?.()) ?? {};
  checkLookback(source, blindSpots, state.doneMs);
  const run: Run = { state, blindSpots, expiry, lacking: new Origins(), written: 0, dueMs: 0 };
  const save = () => dryRun || writeCheckpoint(stateFile, state);
  save();
  const continued = saved ? `, continuing at ${timeText(state.doneMs)}` : '';
  progress.say(
    `Time range: ${timeText(state.startMs)} to ${timeText(state.endMs)}${continued}${dryRun ? '' : `. State: ${stateFile}`}`,
  );
  for (const sentence of expiry.sentences) progress.say(sentence);
  if (source.notice) progress.say(source.notice);
  progress.update(state, state.doneMs, state.sourceRows, source.noun);
  while (state.doneMs < state.endMs) {
    const endMs = Math.min(state.endMs, (Math.floor(state.doneMs / hourMs) + 1) * hourMs);
    await copyWindow(options, run, { startMs: state.doneMs, endMs }).catch((error) => {
      // An import that never got going, for example with a wrong URL, must not fix the time range of a later one.
      if (!dryRun && state.doneMs === state.startMs) removeCheckpoint(stateFile);
      throw error;
    });
    state.doneMs = endMs;
    save();
    progress.update(state, endMs, state.sourceRows, source.noun);
  }
  const total = await countRows(target, source, state);
  if (!dryRun) removeCheckpoint(stateFile);
  report(options, run, total);
}

async function firstCheckpoint({ source, id, endMs, ...options }: ImportOptions): Promise<Checkpoint> {
  const startMs = options.startMs ?? (await source.oldestMs?.());
  if (startMs === undefined)
    throw new Error(`The source doesn't tell how old its ${source.noun} are. Give --start, such as 30d or 2026-01-31.`);
  if (startMs >= endMs)
    throw new Error(
      `The start, ${timeText(startMs)}, is not before the end, ${timeText(endMs)}. Check --start and --end.`,
    );
  return {
    version: 1,
    id,
    startMs,
    endMs,
    doneMs: startMs,
    sourceRows: 0,
    missingRows: 0,
    problemCount: 0,
    problems: [],
  };
}

/** @throws Error if the source hides the rows at the start */
function checkLookback({ noun }: Source, { lookback }: BlindSpots, startMs: number): void {
  if (!lookback || !isOlder(startMs, lookback.ms)) return;
  throw new Error(
    `The source hides ${noun} that are older than ${durationText(lookback.ms)}, so those from ${timeText(startMs)} can't be read. Raise its ${lookback.setting}, or give --start ${startWithin(lookback.ms)}.`,
  );
}

/** Adds the window's counts to the run. */
async function copyWindow(options: ImportOptions, run: Run, window: Window): Promise<void> {
  const { source, progress } = options;
  const { state } = run;
  const note = (problem: string) => {
    const text = `${timeText(window.startMs)}: ${problem}`;
    if (state.problemCount++ >= problemsShown) return;
    state.problems.push(text);
    progress.say(text);
  };
  const rowsBefore = state.sourceRows;
  await waitForSenders(options, window);
  await waitForSource(options, window, run.blindSpots);
  for await (const batch of source.read(window)) {
    if ('problem' in batch) note(batch.problem);
    else if ('notice' in batch) progress.sayOnce(batch.notice);
    else {
      const {
        sent,
        missing,
        reason = 'they were acknowledged, but queries don’t find them',
      } = await copyBatch(options, run, batch);
      if (missing.rows > 0) note(`SignalDB lacks ${numberText(missing.rows)} ${source.noun}: ${reason}`);
      run.lacking.add(missing.origins);
      run.written += sent - missing.rows;
      state.sourceRows += batch.rows;
      state.missingRows += missing.rows;
      const doneMs = window.startMs + batch.progress * (window.endMs - window.startMs);
      progress.update(state, doneMs, state.sourceRows, source.noun);
    }
  }
  // By the end of a long import, maintenance has removed these rows.
  const expired = state.sourceRows > rowsBefore ? await run.expiry.countExpired(window) : 0;
  if (expired > 0) state.expiredRows = (state.expiredRows ?? 0) + expired;
}

async function waitForSource(
  { source, progress }: ImportOptions,
  { endMs }: Window,
  { delayMs }: BlindSpots,
): Promise<void> {
  const waitMs = delayMs ? endMs + delayMs - Date.now() : 0;
  if (waitMs <= 0) return;
  progress.say(`The source doesn't show its newest ${source.noun} yet. Waiting ${durationText(waitMs)}.`);
  await pause(waitMs);
}

/** A row that is still on its way from a sender would be imported, and then arrive again. */
async function waitForSenders({ source, target, progress }: ImportOptions, { endMs }: Window): Promise<void> {
  const waitMs = endMs + deliveryMs - Date.now();
  if (
    waitMs <= 0 ||
    (await countRows(target, source, { startMs: endMs - deliveryMs, endMs: endMs + deliveryMs })) === 0
  )
    return;
  progress.say(
    `SignalDB receives live ${source.noun}. Waiting ${durationText(waitMs)} for those that are on their way.`,
  );
  await pause(waitMs);
}

async function copyBatch({ source, target, rowsPerSecondMax, dryRun }: ImportOptions, run: Run, batch: Batch) {
  const before = await batch.findMissing();
  const sent = before.rows;
  if (sent === 0 || dryRun) return { sent, missing: before, reason: 'this is a dry run' };
  const all = [...before.requests];
  let reason: string | undefined;
  for (const request of all) {
    const startedMs = performance.now();
    const rejected = await writeRows(target, source, request);
    reason ??= rejected;
    // The pauses leave at least half of an acceptor's time to live writes.
    const tookMs = performance.now() - startedMs;
    run.dueMs = Math.max(run.dueMs, startedMs - creditMsMax) + tookMs + Math.min(tookMs, 1000);
    const limitMs = rowsPerSecondMax ? (1000 * sent) / all.length / rowsPerSecondMax - tookMs : 0;
    const pauseMs = Math.max(run.dueMs - performance.now(), limitMs);
    if (pauseMs > 0) await pause(pauseMs);
  }
  // This query waits until the writer has the rows. So an import is never more than one batch ahead of the writer.
  return { sent, missing: await batch.findMissing(), reason };
}

function report(
  { source, dryRun, progress }: ImportOptions,
  { state, written, lacking, expiry }: Run,
  total: number,
): void {
  const { noun } = source;
  const found = Math.max(0, state.sourceRows - state.missingRows);
  progress.say(`In the source:      ${numberText(state.sourceRows)} ${noun}`);
  progress.say(`Found in SignalDB:  ${numberText(found)} (${numberText(written)} written by this run)`);
  progress.say(`All in this range:  ${numberText(total)}`);
  const again = `Run the command ${dryRun ? 'without --dry-run' : 'again when the cause is fixed'}; it writes only what is missing.`;
  if (state.problemCount > 0)
    throw new Error(
      [
        `SignalDB doesn't have all ${noun} of the source. Problems: ${state.problemCount}`,
        ...state.problems,
        ...lacking.lines(noun),
        ...expiry.sentences,
        again,
      ].join('\n'),
    );
  if (state.expiredRows)
    throw new Error(
      [
        `SignalDB has received all ${noun} of the source, but won't keep ${numberText(state.expiredRows)} ${noun} of this time range.`,
        ...expiry.sentences,
        'If you need them, raise the retention (writer.retention) and run the command again.',
      ].join(' '),
    );
  if (total < found)
    throw new Error(
      [
        `SignalDB has fewer ${noun} than were imported. Its retention may have deleted some.`,
        ...expiry.sentences,
        again,
      ].join(' '),
    );
  if (state.sourceRows === 0)
    progress.say(`The source has no ${noun} in this range. Check --start, --match and --source-tenant.`);
  else progress.say([`SignalDB has all ${noun} of the source.`, ...expiry.sentences].join(' '));
}
