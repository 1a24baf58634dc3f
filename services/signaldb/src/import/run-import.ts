// Copies a time range hour by hour, oldest first. Each batch is compared with SignalDB, and only its missing rows are
// written. So neither a crash, nor a second run, nor rows that a sender wrote to both systems double a row.
import { pause } from '@signaldb/runtime/async';
import { type Checkpoint, readCheckpoint, removeCheckpoint, writeCheckpoint } from './checkpoint.ts';
import { durationText, numberText, type Progress } from './progress.ts';
import type { Server } from './server.ts';
import { type Batch, type Source, timeText, type Window } from './source.ts';
import { countRows, retentionMs, writeRows } from './target.ts';

export interface ImportOptions {
  readonly source: Source;
  readonly target: Server;
  /** Default: the source's oldest row. */
  readonly startMs: number | undefined;
  readonly endMs: number;
  readonly stateFile: string;
  /** Tells this import's state file from that of another one. */
  readonly id: string;
  readonly rowsPerSecondMax: number | undefined;
  /** Only compares. It neither reads nor writes the state file. */
  readonly dryRun: boolean;
  readonly progress: Progress;
}

/** SignalDB's tables are partitioned by hour, so the rows of a window go into one file. */
const hourMs = 3_600_000;
/** A sender that writes to both systems has usually delivered a row after this time. */
const deliveryMs = 60_000;
const problemsShown = 10;

/** @throws Error with cause and remedy if the import can't go on, or if SignalDB lacks rows at its end */
export async function runImport(options: ImportOptions): Promise<void> {
  const { source, target, stateFile, dryRun, progress } = options;
  const saved = dryRun ? undefined : readCheckpoint(stateFile, options.id);
  const state = saved ?? (await firstCheckpoint(options));
  // A continued import goes on, although its start may have expired meanwhile.
  if (!saved) await checkRetention(options, state.startMs);
  const save = () => dryRun || writeCheckpoint(stateFile, state);
  save();
  const continued = saved ? `, continuing at ${timeText(state.doneMs)}` : '';
  progress.say(
    `Time range: ${timeText(state.startMs)} to ${timeText(state.endMs)}${continued}${dryRun ? '' : `. State: ${stateFile}`}`,
  );
  progress.update(state, state.doneMs, state.sourceRows, source.noun);
  let written = 0;
  while (state.doneMs < state.endMs) {
    const endMs = Math.min(state.endMs, (Math.floor(state.doneMs / hourMs) + 1) * hourMs);
    written += await copyWindow(options, state, { startMs: state.doneMs, endMs }).catch((error) => {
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
  report(options, state, { written, total });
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

async function checkRetention({ source, target }: ImportOptions, startMs: number): Promise<void> {
  const ageMs = await retentionMs(target, source);
  // The margin lets `--start 30d` fit a retention of 30 days.
  if (ageMs === undefined || startMs >= Date.now() - ageMs - deliveryMs) return;
  const fitting = timeText(Math.ceil((Date.now() - ageMs) / hourMs + 1) * hourMs);
  throw new Error(
    `SignalDB keeps this tenant's ${source.noun} for ${durationText(ageMs)}, so it would delete those from ${timeText(startMs)} again. Raise the retention (writer.retention, or the table property signaldb.retention), or give --start ${fitting}.`,
  );
}

/** Adds the window's counts to `state`. Returns how many rows it has written. */
async function copyWindow(options: ImportOptions, state: Checkpoint, window: Window): Promise<number> {
  const { source, progress } = options;
  const note = (problem: string) => {
    const text = `${timeText(window.startMs)}: ${problem}`;
    if (state.problemCount++ >= problemsShown) return;
    state.problems.push(text);
    progress.say(text);
  };
  await waitForSenders(options, window);
  let written = 0;
  for await (const batch of source.read(window)) {
    if ('problem' in batch) {
      note(batch.problem);
      continue;
    }
    const {
      sent,
      missing,
      reason = 'they were acknowledged, but queries don’t find them',
    } = await copyBatch(options, batch);
    if (missing > 0) note(`SignalDB lacks ${numberText(missing)} ${source.noun}: ${reason}`);
    written += sent - missing;
    state.sourceRows += batch.rows;
    state.missingRows += missing;
    progress.update(
      state,
      window.startMs + batch.progress * (window.endMs - window.startMs),
      state.sourceRows,
      source.noun,
    );
  }
  return written;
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

async function copyBatch({ source, target, rowsPerSecondMax, dryRun }: ImportOptions, batch: Batch) {
  const { rows: sent, requests } = await batch.findMissing();
  if (sent === 0) return { sent, missing: 0, reason: undefined };
  if (dryRun) return { sent, missing: sent, reason: 'this is a dry run' };
  const all = [...requests];
  let reason: string | undefined;
  for (const request of all) {
    const startedMs = performance.now();
    const rejected = await writeRows(target, source, request);
    reason ??= rejected;
    // The pause leaves at least half of an acceptor's time to live writes.
    const tookMs = performance.now() - startedMs;
    const dueMs = rowsPerSecondMax ? (1000 * sent) / all.length / rowsPerSecondMax - tookMs : 0;
    await pause(Math.max(Math.min(tookMs, 1000), dueMs));
  }
  // This query waits until the writer has the rows. So an import is never more than one batch ahead of the writer.
  return { sent, missing: (await batch.findMissing()).rows, reason };
}

function report(
  { source, dryRun, progress }: ImportOptions,
  state: Checkpoint,
  { written, total }: Record<'written' | 'total', number>,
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
        again,
      ].join('\n'),
    );
  if (total < found)
    throw new Error(`SignalDB has fewer ${noun} than were imported. Its retention may have deleted some. ${again}`);
  progress.say(
    state.sourceRows > 0
      ? `SignalDB has all ${noun} of the source.`
      : `The source has no ${noun} in this range. Check --start, --match and --source-tenant.`,
  );
}
