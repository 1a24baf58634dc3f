// The requests of a cluster's scrapes, round by round. The same options give the same samples.
import { Cluster, intervalMs } from './cluster.ts';
import { encodeSources, samplesPerRequest } from './remote-write.ts';
import type { Source } from './source.ts';
import { fill, type Template } from './template.ts';

export interface StreamOptions {
  readonly pods: number;
  /** How often each target is scraped. */
  readonly rounds: number;
  /** The end of the last round. All samples are earlier. */
  readonly endMs: number;
}

export interface Request {
  /** The same number in each round for the same series, except for their stale markers. */
  readonly shard: number;
  /** The time of its newest sample. */
  readonly dueMs: number;
  readonly samples: number;
  /** Call it once. The bytes are valid until the next round. */
  body(): Promise<Buffer>;
}

/** The series of one pod at one target. A replacement takes its place in the batch. */
interface Part {
  sources: readonly Source[];
  batch?: Batch;
}

/** The series that travel in one request. */
interface Batch {
  readonly shard: number;
  readonly parts: Part[];
  readonly offsetMs: number;
  template?: Template | undefined;
}

const samplesOf = (sources: readonly Source[]): number => sources.reduce((sum, { values }) => sum + values.length, 0);
const offsetOf = ({ sources }: Part): number => sources[0]!.target.offsetMs;

/** Fills requests in the order of the scrapes. */
function batchesOf(parts: readonly Part[]): Batch[] {
  const groups: Part[][] = [];
  let room = 0;
  for (const part of parts.toSorted((a, b) => offsetOf(a) - offsetOf(b))) {
    const samples = samplesOf(part.sources);
    if (samples > room) {
      groups.push([]);
      room = samplesPerRequest;
    }
    groups.at(-1)!.push(part);
    room -= samples;
  }
  return groups.map((group, shard) => ({ shard, parts: group, offsetMs: offsetOf(group.at(-1)!) }));
}

export const startOf = ({ endMs, rounds }: StreamOptions): number => endMs - rounds * intervalMs;

/** Yields the requests of each round, by their time. Those of one round may be sent together, and in any order. */
export function* fleetStream(options: StreamOptions): Generator<Request[]> {
  const cluster = new Cluster(options.pods);
  const generations = new Int32Array(options.pods);
  const partsOf = (sources: readonly Source[][]): Part[] => sources.map((own) => ({ sources: own }));
  const pods = Array.from(generations, (_, slot) => partsOf(cluster.podSources(slot, 0)));
  const batches = batchesOf([...pods.flat(), ...partsOf(cluster.otherSources())]);
  for (const batch of batches) for (const part of batch.parts) part.batch = batch;
  const values = new Float64Array(samplesPerRequest);

  const requestOf = (batch: Batch, roundMs: number, isStale: boolean): Request => {
    const sources = batch.parts.flatMap((part) => part.sources);
    return {
      shard: batch.shard,
      dueMs: roundMs + batch.offsetMs,
      samples: samplesOf(sources),
      async body() {
        let next = 0;
        for (const source of sources) {
          source.advance();
          values.set(source.values, next);
          next += source.values.length;
        }
        batch.template ??= encodeSources(sources, isStale);
        return fill(batch.template, roundMs, values);
      },
    };
  };

  for (let round = 0; round < options.rounds; round++) {
    const ended: Part[] = [];
    for (const slot of cluster.replacedIn(round))
      for (const [i, sources] of cluster.podSources(slot, ++generations[slot]!).entries()) {
        const part = pods[slot]![i]!;
        ended.push({ sources: part.sources });
        part.sources = sources;
        part.batch!.template = undefined;
      }
    const roundMs = startOf(options) + round * intervalMs;
    yield [
      ...batches.map((batch) => requestOf(batch, roundMs, false)),
      ...batchesOf(ended).map((batch) => requestOf(batch, roundMs, true)),
    ].sort((a, b) => a.dueMs - b.dueMs);
  }
}
