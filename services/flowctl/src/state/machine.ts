import { GrpcError, Status } from '@signaldb/grpc';
import type { Command, Outcome } from './command.ts';
import type { FlowState } from './state.ts';

/**
 * The state and the only way to change it. The state machines on one node and on several nodes have the same interface.
 */
export interface Machine {
  readonly state: FlowState;
  /**
   * Makes the command durable, applies it and returns the result.
   * @throws GrpcError UNAVAILABLE if it couldn't be made durable
   */
  propose(command: Command): Promise<Outcome>;
  /**
   * The state, including everything that any node acknowledged before the call.
   * @throws GrpcError UNAVAILABLE if that isn't known
   */
  read(): Promise<FlowState>;
  /** Calls the listener after each change. Returns a function that stops this. */
  onChange(listener: (state: FlowState) => void): () => void;
}

/** A state machine whose state survives a restart, and facts about the time before its start. */
export interface DurableMachine extends Machine {
  /** When the last record before this start was written, in milliseconds since 1970. 0 if there is none. */
  readonly lastWrittenAtMs: number;
  /**
   * Milliseconds since 1970, by a clock that never goes back: see `ControlClock`. After a restart, it
   * is ahead of every record in the journal.
   */
  now(): number;
  /** The names of the last metadata files that were announced, before this start and since. */
  readonly announcedFiles: ReadonlySet<string>;
  /** Records that a metadata file of a table is about to be written. Resolves when the record is durable. */
  announceFile(name: string): Promise<void>;
  /** Writes a record that has only the time. Resolves when it is durable. */
  recordTime(): Promise<void>;
  /** Whether this node serves the cluster. With several nodes, another one may have taken over. */
  readonly isServing: boolean;
  /** Waits for running commands, then frees the resources of the machine. */
  close(): Promise<void>;
}

/** Returns the result of a command, or throws its refusal. */
export async function proposeOrThrow<T>(machine: Pick<Machine, 'propose'>, command: Command): Promise<T> {
  const outcome = await machine.propose(command);
  if (outcome.ok) return outcome.value as T;
  throw new GrpcError(Status[outcome.code], outcome.message);
}
