import { GrpcError, Status } from '@signaldb/grpc';
import { RaftError, type RaftServer } from '@signaldb/raft';
import { programVersion } from '@signaldb/runtime';
import { orAborted } from '@signaldb/runtime/async';
import { recordKind } from '../journal/journal-record.ts';
import type { Outcome } from '../state/command.ts';
import type { DurableMachine } from '../state/machine.ts';
import type { ReplicatedState } from './replicated-state.ts';

/**
 * The replicated state, for the services of the node that serves the cluster. After it is closed, the node continues to
 * run.
 * @param ended fails the reads that wait for a majority
 */
export function createReplicatedMachine(
  server: RaftServer<Outcome>,
  state: ReplicatedState,
  ended?: AbortSignal,
): DurableMachine {
  const stops = new Set<() => void>();
  const { lastWrittenAtMs } = state;
  let isClosed = false;
  const propose = (entry: Uint8Array) => server.propose(entry).catch(reject);
  return {
    lastWrittenAtMs,
    now: () => state.now(),
    get announcedFiles() {
      return state.announcedFiles;
    },
    async recordTime() {
      await propose(state.record(recordKind.program, { version: programVersion }));
    },
    get isServing() {
      return !isClosed && server.status.role === 'leader';
    },
    async announceFile(name) {
      await propose(state.record(recordKind.metadataFile, { name }));
    },
    get state() {
      return state.flow;
    },
    propose: (command) => propose(state.record(recordKind.command, command)),
    async read() {
      await orAborted(server.read(), ended).catch(reject);
      return state.flow;
    },
    onChange(listener) {
      const stop = state.onChange(listener);
      stops.add(stop);
      return () => {
        stops.delete(stop);
        stop();
      };
    },
    async close() {
      isClosed = true;
      for (const stop of stops) stop();
    },
  };
}

function reject(error: unknown): never {
  if (!(error instanceof RaftError)) throw error;
  if (error.code === 'TOO_LARGE') throw new GrpcError(Status.INVALID_ARGUMENT, error.message);
  const code = error.code === 'TIMEOUT' ? Status.DEADLINE_EXCEEDED : Status.UNAVAILABLE;
  const what =
    error.code === 'DISK_FULL'
      ? "The control plane can't store changes"
      : "Most nodes of the control plane don't answer";
  throw new GrpcError(code, `${what}: ${error.message}`, undefined, { cause: error });
}
