// Runs the rounds that spec/step.ts describes. packages/pipelines/pipeline/docs/pipelines.md says why they deliver exactly once.

import { isDeepStrictEqual } from 'node:util';
import { WakeUp } from '@signaldb/runtime';
import { disposable, orAborted, orAfter, pause } from '@signaldb/runtime/async';
import type { PipelineSpec, StepSpec } from '../spec/spec.ts';
import type { BackfillSlice, Checkpoint, Position, Source, SourceType } from '../spec/step.ts';
import { permissionsOf, typeOf } from '../spec/wiring.ts';
import { Graph, type GraphOptions, type Node } from './graph.ts';
import { rejectionsOf } from './letters.ts';
import type { SavedSchemas } from './schema-guard.ts';

/** What the control plane keeps of a pipeline's progress. */
export interface SavedProgress extends Checkpoint {
  /** By the ids of the steps. Empty unless one of them has a rule of evolution. */
  readonly schemas?: Readonly<Record<string, SavedSchemas | undefined>>;
}

/** What a run shows of itself, and passes on to the next one. */
export interface RunState {
  /** Whether the steps are open and the sources have their first positions. */
  isStarted: boolean;
  /** The last round that all sinks have. */
  done: Checkpoint | undefined;
  lagSeconds: () => number | undefined;
  /** The size of the next round. It grows while the pipeline is behind, and shrinks when a round fails. */
  rowsMax: number;
  /** Whether a round of a backfill is being read, so that a failure is the backfill's. */
  isBackfilling?: boolean;
}

export const newRunState = (): RunState => ({
  isStarted: false,
  done: undefined,
  lagSeconds: () => undefined,
  rowsMax: 100_000,
});

export interface RunOptions<Host> extends GraphOptions<Host> {
  readonly saved: SavedProgress | undefined;
  /** Stores the progress durably. It has to reject if another run has begun since. */
  readonly save: (progress: SavedProgress) => Promise<void>;
  /** The dead letters up to this round are replayed, unless that has been done. */
  readonly replayThrough: number;
  /** The next part of a backfill after a round, with about `rowsMax` rows. Undefined if there is none now. */
  readonly nextSlice?: (last: Checkpoint, rowsMax: number) => Promise<BackfillSlice | undefined>;
  readonly state: RunState;
}

const pollMs = 200;
/** Each round adds a snapshot to its tables, so small rounds follow each other no faster than this. */
const smallRoundMs = 500;
const longRoundMs = 20_000;
const roundRows = { min: 1000, max: 4_000_000 };
/** The key of the position up to which dead letters were replayed. */
const lettersKey = 'replayed';
/** The key of the position that has the last slice of a backfill. */
const sliceKey = 'backfilled';

/** The last slice of a backfill in the positions of a checkpoint. */
export const sliceIn = (positions: Checkpoint['to']): BackfillSlice | undefined =>
  positions[sliceKey] === undefined ? undefined : JSON.parse(positions[sliceKey]);

/** Runs a pipeline until all sources have ended. Rejects with a `StepError`, the signal's reason, or that of `save`. */
export async function runPipeline<Host>(options: RunOptions<Host>): Promise<void> {
  const { state, saved } = options;
  const graph = new Graph(options, saved?.schemas);
  state.isBackfilling = false;
  try {
    await graph.open();
    await new Rounds(graph, options).run();
  } finally {
    state.isStarted = false;
    await graph.close();
  }
}

/**
 * Checks the queries and schemas of a pipeline against the tables and its earlier version, and changes nothing. A step that
 * needs a permission isn't opened. If it is unchanged, it is taken to send what it has sent before.
 * @throws StepError
 */
export async function checkPipeline<Host>(
  options: Omit<GraphOptions<Host>, 'monitors' | 'pipelineId' | 'epoch' | 'stepBytesMax'>,
  before?: { readonly spec: PipelineSpec | undefined; readonly saved: SavedProgress | undefined },
): Promise<void> {
  const check = { monitors: new Map(), pipelineId: '', epoch: 0, stepBytesMax: () => 0, isCheck: true };
  const isKnown = (step: StepSpec) =>
    permissionsOf(step, options.types).length === 0 ||
    before?.spec?.steps.some((old) => old.id === step.id && isDeepStrictEqual(old.config, step.config));
  const schemas = options.spec.steps.filter(isKnown).map(({ id }) => [id, before?.saved?.schemas?.[id]]);
  await using graph = disposable(new Graph({ ...options, ...check }, Object.fromEntries(schemas)));
  await graph.open();
}

const keyOf = ({ step }: Node): string => `${step.id}/${step.type}`;
const sourceOf = ({ open }: Node) => open as Source;

class Rounds<Host> {
  readonly #graph: Graph<Host>;
  readonly #options: RunOptions<Host>;
  readonly #sources: readonly Node[];
  /** In the order of their commits. A rollup has a round only if the steps after it have it, so it never counts one twice for them. */
  readonly #stores: readonly Node[];
  #last: Checkpoint;
  /** When the pause after a small round ends. */
  #restUntilMs = 0;

  constructor(graph: Graph<Host>, options: RunOptions<Host>) {
    const { saved, pipelineId } = options;
    this.#graph = graph;
    this.#options = options;
    this.#sources = graph.nodes.filter(({ step }) => step.role === 'source');
    this.#stores = graph.nodes.filter(({ open }) => open?.transaction).toReversed();
    const { schemas: _, ...last } = saved ?? { pipelineId, round: 0, from: {}, to: {}, sinks: [], deadLetters: 0 };
    this.#last = last;
  }

  async run(): Promise<void> {
    const graph = this.#graph;
    const { state, replayThrough } = this.#options;
    const woken = new WakeUp();
    graph.onWake = () => woken.wake();
    state.lagSeconds = () => {
      const lags = this.#sources.flatMap((node) => sourceOf(node).lagSeconds?.(state.done?.to[keyOf(node)]) ?? []);
      return lags.length > 0 ? Math.max(...lags) : undefined;
    };
    await this.#recover();
    for (;;) {
      const { next } = woken;
      const { to } = this.#last;
      const polled = await Promise.all(
        this.#sources.map((node) => graph.call(node, () => sourceOf(node).poll(to[keyOf(node)]))),
      );
      const hasEnded = polled.every((found) => found === 'ended');
      const restMs = this.#restUntilMs - performance.now();
      if (restMs > 0 && !hasEnded) {
        this.#restUntilMs = 0;
        await pause(restMs, graph.signal);
        continue;
      }
      const ready = this.#sources.filter((_, i) => polled[i] === 'ready');
      const hasLetters = Number(to[lettersKey] ?? 0) < replayThrough;
      state.isStarted ||= ready.every((node) => to[keyOf(node)] !== undefined);
      const hasRound = ready.length > 0 || hasLetters;
      if (hasRound) await this.#shrinking(() => this.#nextRound(ready, hasLetters));
      // The rounds of a backfill alternate with the others, so the pipeline stays current.
      const slice = await this.#options.nextSlice?.(this.#last, state.rowsMax);
      if (slice) await this.#shrinking(() => this.#backfillRound(slice));
      if (hasRound || slice) continue;
      // From now on, the round isn't read again, even if a table of its sinks is dropped.
      if (this.#last.sinks.length > 0) await this.#save({ ...this.#last, sinks: [] });
      if (hasEnded) return;
      await orAborted(orAfter(next, pollMs), graph.signal);
    }
  }

  /** A step that fails often still gets through short rounds. */
  async #shrinking(round: () => Promise<void>): Promise<void> {
    const { state } = this.#options;
    const rowsBefore = this.#rowsRead();
    await round().catch((error: unknown) => {
      const rows = Math.min(state.rowsMax, this.#rowsRead() - rowsBefore);
      if (rows > 0) state.rowsMax = Math.max(roundRows.min, rows >> 1);
      throw error;
    });
  }

  /** Replaces a slice by what the sources had at their positions. So later rounds add exactly the rows that it lacks. */
  async #backfillRound(slice: BackfillSlice): Promise<void> {
    const graph = this.#graph;
    const { state } = this.#options;
    const { round, to: from, deadLetters } = this.#last;
    graph.round = { number: round + 1, rejected: 0 };
    graph.onlySinks = this.#stores.map(({ step }) => step.id);
    state.isBackfilling = true;
    await this.#readSlice(slice);
    await graph.flush();
    state.isBackfilling = false;
    graph.onlySinks = undefined;
    await this.#save({
      ...this.#last,
      round: round + 1,
      from,
      to: { ...from, [sliceKey]: JSON.stringify(slice) },
      sinks: this.#stores.filter(({ hasRows }) => hasRows).map(({ step }) => step.id),
      deadLetters: deadLetters + graph.round.rejected,
    });
    await this.#commit();
  }

  async #readSlice(slice: BackfillSlice): Promise<void> {
    const graph = this.#graph;
    for (const node of this.#stores) {
      if (node === graph.letters || (node.step.role === 'sink' && !graph.onlySinks?.includes(node.step.id))) continue;
      await graph.call(node, () => node.open!.transaction!.replace!(slice));
      node.hasRows = true;
    }
    const read = (node: Node): Promise<void> =>
      graph.call(node, () => sourceOf(node).readSlice!(this.#last.to[keyOf(node)]!, slice, graph.emitOf(node)));
    await Promise.all(this.#sources.map(read));
  }

  /** Finishes the last recorded round for the sinks that lack it. */
  async #recover(): Promise<void> {
    const graph = this.#graph;
    const rounds = new Map<string, number>();
    for (const node of this.#stores) {
      const committed = await graph.call(node, () => node.open!.transaction!.committed());
      rounds.set(node.step.id, committed?.round ?? 0);
      // The control plane was restored from a backup that is older than the tables.
      if (committed && committed.round > this.#last.round) this.#last = committed;
    }
    const { round, from, sinks } = this.#last;
    const lacking = sinks.filter((id) => (rounds.get(id) ?? round) < round);
    if (lacking.length > 0) {
      const to: Record<string, Position | undefined> = { ...this.#last.to };
      const replayed = this.#sources.filter((node) =>
        (typeOf(node.step, this.#options.types) as SourceType).canReplay(node.step),
      );
      // The other sources weren't told that the round is done, so they send its rows again in a new one.
      for (const node of this.#sources) if (!replayed.includes(node)) to[keyOf(node)] = from[keyOf(node)];
      await this.#save({ ...this.#last, to: to as Checkpoint['to'] });
      graph.round = { number: round, rejected: 0 };
      graph.onlySinks = lacking;
      if (to[sliceKey] !== from[sliceKey]) await this.#readSlice(sliceIn(this.#last.to)!);
      await Promise.all(
        replayed
          .filter((node) => to[keyOf(node)] !== from[keyOf(node)])
          .map((node) => this.#read(node, from, to[keyOf(node)])),
      );
      await this.#replayLetters(Number(from[lettersKey] ?? 0), Number(to[lettersKey] ?? 0));
      await graph.flush();
      graph.onlySinks = undefined;
    }
    await this.#commit();
  }

  async #nextRound(ready: readonly Node[], hasLetters: boolean): Promise<void> {
    const graph = this.#graph;
    const { state, replayThrough } = this.#options;
    const { round, to: from, deadLetters } = this.#last;
    const [startedAt, rowsBefore] = [performance.now(), this.#rowsRead()];
    graph.round = { number: round + 1, rejected: 0 };
    const reached = await Promise.all(
      ready.map(async (node) => [keyOf(node), await this.#read(node, from, undefined)]),
    );
    const replayed = hasLetters ? await this.#replayLetters(Number(from[lettersKey] ?? 0), replayThrough) : 0;
    await graph.flush();
    await this.#save({
      ...this.#last,
      round: round + 1,
      from,
      to: { ...from, ...Object.fromEntries(reached), ...(hasLetters && { [lettersKey]: String(replayThrough) }) },
      sinks: this.#stores.filter(({ hasRows }) => hasRows).map(({ step }) => step.id),
      // Users may have deleted letters, so a replay counts as having taken all.
      deadLetters:
        (hasLetters && replayThrough >= round ? 0 : Math.max(0, deadLetters - replayed)) + graph.round.rejected,
    });
    await this.#commit();
    const [ms, rows] = [performance.now() - startedAt, this.#rowsRead() - rowsBefore];
    const isBehind = rows >= state.rowsMax / 2 || (state.lagSeconds() ?? 0) > 0;
    // A slow round never makes the next one smaller: its time may be that of the commits, which more rounds would multiply.
    if (isBehind && ms < longRoundMs) state.rowsMax = Math.min(roundRows.max, state.rowsMax * 2);
    if (!isBehind && rows > 0) this.#restUntilMs = startedAt + smallRoundMs;
  }

  #rowsRead(): number {
    return this.#sources.reduce((sum, { monitor }) => sum + monitor.rowsOut, 0);
  }

  #read(node: Node, from: Checkpoint['from'], to: Position | undefined): Promise<Position> {
    const range = {
      from: from[keyOf(node)],
      to,
      rowsMax: this.#options.state.rowsMax,
      shortcut: this.#graph.shortcutOf(node),
    };
    return this.#graph.call(node, () => sourceOf(node).read(range, this.#graph.emitOf(node)));
  }

  /** Gives the letters of some rounds to the steps that rejected them. Returns their number. */
  async #replayLetters(after: number, through: number): Promise<number> {
    const graph = this.#graph;
    const { letters, nodes } = graph;
    if (!letters || through <= after) return 0;
    return graph.call(letters, async () => {
      let count = 0;
      for await (const rows of letters.open!.readLetters!({ after, through })) {
        count += rows.numRows;
        for (const rejection of rejectionsOf(rows)) {
          const node = nodes.find(({ step }) => step.id === rejection.step && step.role !== 'source');
          await (node ? graph.put(node, rejection.batch, undefined) : graph.reject(rejection));
        }
      }
      return count;
    });
  }

  async #save(checkpoint: Checkpoint): Promise<void> {
    const { nodes, signal } = this.#graph;
    const hasRule = nodes.some(({ step }) => step.arrow.schemaEvolution !== 'none');
    const schemas = Object.fromEntries(hasRule ? nodes.map(({ step, guard }) => [step.id, guard.saved()]) : []);
    signal.throwIfAborted();
    await this.#options.save({ ...checkpoint, schemas });
    this.#last = checkpoint;
  }

  async #commit(): Promise<void> {
    const graph = this.#graph;
    const last = this.#last;
    for (const node of this.#stores)
      if (node.hasRows) await graph.call(node, () => node.open!.transaction!.commit(last));
    for (const node of graph.nodes) node.hasRows = false;
    this.#options.state.done = last;
    for (const node of this.#sources) {
      const position = last.to[keyOf(node)];
      if (position !== undefined) await graph.call(node, () => sourceOf(node).acknowledge?.(position));
    }
  }
}
