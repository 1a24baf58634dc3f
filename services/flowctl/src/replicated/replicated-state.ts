import type { StateMachine } from '@signaldb/raft';
import type { Logger } from '@signaldb/runtime';
import { noteAnnounced, recordOf } from '../journal/journal-record.ts';
import { parseSnapshot, serializeSnapshot } from '../journal/snapshot-file.ts';
import type { Outcome } from '../state/command.ts';
import { ControlClock, warnOfStep } from '../state/control-clock.ts';
import { reduce } from '../state/reduce.ts';
import { type FlowState, initialState } from '../state/state.ts';
import { stateFromJson, stateToJson } from '../state/state-json.ts';

/** The node that serves the cluster, and its address. */
export interface ServingNode {
  readonly id: string;
  readonly grpcPort: number;
  readonly httpPort: number;
}

/**
 * Kinds of entries in the replicated log, in addition to the records of a journal. Their numbers are part of the
 * format.
 */
const entryKind = {
  /** A node serves the cluster from now on. */
  serving: 100,
  /** The state of a control plane that ran on one node before. It is only accepted if the state is empty. */
  takeOver: 101,
} as const;

/** The beginning of a snapshot. The rest has the format of a snapshot on one node. */
interface SnapshotHeader {
  readonly lastWrittenAtMs: number;
  readonly announcedFiles: readonly string[];
  readonly serving?: ServingNode;
}

const nothing: Outcome = { ok: true, value: undefined };

/** The control plane's state, as its nodes replicate it. Entries are JSON: `{"kind", "atMs", "content"}`. */
export class ReplicatedState implements StateMachine<Outcome> {
  #flow = initialState;
  #serving: ServingNode | undefined;
  #lastWrittenAtMs = 0;
  #announcedFiles = new Set<string>();
  readonly #clock = new ControlClock();
  readonly #listeners = new Set<(state: FlowState) => void>();
  /** Called when a node has said that it serves the cluster. */
  onServing: (node: ServingNode) => void = () => {};

  constructor(logger?: Pick<Logger, 'warn'>) {
    if (logger) this.#clock.onStep = warnOfStep(logger);
  }

  get flow(): FlowState {
    return this.#flow;
  }
  /** Whether no command has changed the state yet. */
  get isEmpty(): boolean {
    return stateToJson(this.#flow) === stateToJson(initialState);
  }
  get serving(): ServingNode | undefined {
    return this.#serving;
  }
  /** When the last entry was written, in milliseconds since 1970. 0 if there is none. */
  get lastWrittenAtMs(): number {
    return this.#lastWrittenAtMs;
  }
  get announcedFiles(): ReadonlySet<string> {
    return this.#announcedFiles;
  }

  /**
   * Milliseconds since 1970, by the cluster's clock. Each node follows the clock that is furthest ahead, so the time
   * doesn't go back when another node begins to serve the cluster.
   */
  now(): number {
    return this.#clock.now();
  }

  onChange(listener: (state: FlowState) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Creates an entry with one record of a journal. */
  record(kind: number, content: object): Uint8Array {
    return Buffer.from(JSON.stringify({ kind, atMs: this.now(), content }));
  }
  servingEntry(node: ServingNode): Uint8Array {
    return this.record(entryKind.serving, node);
  }
  takeOverEntry(state: FlowState): Uint8Array {
    return this.record(entryKind.takeOver, { state: stateToJson(state) });
  }

  /** @throws UnknownRecordError for an entry that a newer version has written */
  apply(entry: Uint8Array): Outcome {
    const { kind, atMs, content } = JSON.parse(Buffer.from(entry).toString('utf8'));
    this.#lastWrittenAtMs = Math.max(this.#lastWrittenAtMs, atMs);
    this.#clock.pass(atMs);
    if (kind === entryKind.serving) {
      this.#serving = content;
      this.onServing(content);
      return nothing;
    }
    if (kind === entryKind.takeOver) {
      if (this.isEmpty) this.#set(stateFromJson(content.state));
      return nothing;
    }
    const record = recordOf(kind, () => content);
    if (record.kind === 'metadata-file') noteAnnounced(this.#announcedFiles, record.name);
    if (record.kind !== 'command') return nothing;
    const [next, outcome] = reduce(this.#flow, record.command);
    this.#set(next);
    return outcome;
  }

  snapshot(): Uint8Array {
    const header: SnapshotHeader = {
      lastWrittenAtMs: this.#lastWrittenAtMs,
      announcedFiles: [...this.#announcedFiles],
      ...(this.#serving && { serving: this.#serving }),
    };
    return Buffer.concat([
      Buffer.from(`${JSON.stringify(header)}\n`),
      serializeSnapshot({ lsn: 0, state: this.#flow }),
    ]);
  }

  /** @throws UnknownStateError for a snapshot that a newer version has written */
  restore(data: Uint8Array): void {
    const bytes = Buffer.from(data.buffer, data.byteOffset, data.length);
    const end = bytes.indexOf('\n');
    const header: SnapshotHeader = JSON.parse(bytes.subarray(0, end).toString('utf8'));
    const { state } = parseSnapshot('the snapshot of the control plane', 0, bytes.subarray(end + 1));
    this.#lastWrittenAtMs = header.lastWrittenAtMs;
    this.#announcedFiles = new Set(header.announcedFiles);
    this.#serving = header.serving;
    this.#clock.pass(header.lastWrittenAtMs + 1);
    this.#set(state);
  }

  #set(next: FlowState): void {
    if (next === this.#flow) return;
    this.#flow = next;
    for (const listener of [...this.#listeners]) listener(next);
  }
}
