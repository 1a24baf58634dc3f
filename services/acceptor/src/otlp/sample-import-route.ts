// VictoriaMetrics' import API, to which vmctl sends Prometheus' snapshots and the blocks of Thanos and Mimir.
import { pushPaths } from '@signaldb/http-writes';
import { parseSampleLine, type SampleLine, WireWriter, writeSeries } from '@signaldb/otlp';
import { KeyedMutex, pause, Semaphore } from '@signaldb/runtime/async';
import type { SignalIntake } from '../intake.ts';
import { Refusal } from '../refusal.ts';
import { bodyEncodingOf } from './http-body.ts';
import type { PushRoute } from './push-route.ts';

/** A request is stored in parts of about this size, between which live writes are served. */
const partSamples = 10_000;
const partBytes = 1 << 20;
/** As in VictoriaMetrics. */
const lineBytesMax = 10 << 20;
/** How long a part waits for the writer to catch up, and for a rejection that is temporary. */
const backlogWaitMsMax = 1000;
const retryWaitMsMax = 30_000;
const pollMs = 50;
/** How long a request is converted before another tenant's has its turn. */
const sliceMs = 10;
const lineBytesMin = '{"metric":{},"values":[],"timestamps":[]}'.length;

export interface SampleImportOptions {
  readonly intake: Pick<SignalIntake, 'remoteWrite'>;
  readonly isWriterBehind: () => boolean;
  /** The size of all bodies that may wait for their tenants' rate limits. They hold memory that other requests need. */
  readonly waitingBytesMax: number;
}

/** The invalid lines and samples of a request. */
class Problems {
  count = 0;
  first: string | undefined;

  add(reason: string, count = 1): void {
    this.first ??= reason;
    this.count += count;
  }
}

/**
 * Imports give way to live writes: together they take at most half of an acceptor's time, and they wait while its writer
 * is behind. Tenants take turns in that time, and none has its turn while it waits. The same request gives the same
 * parts, so a retry stores only those that are missing.
 */
export function sampleImportRoute({ intake, isWriterBehind, waitingBytesMax }: SampleImportOptions): PushRoute {
  const slices = new Semaphore();
  let waitingBytes = 0;
  /** The time that imports have worked since their last pause. */
  let workedMs = 0;

  /** Runs a short piece of work in its turn. Before it, imports pause for as long as they have worked. */
  function inTurn<T>(work: () => T): Promise<T> {
    return slices.run(async () => {
      const restMs = workedMs < sliceMs ? 0 : Math.min(workedMs, 200);
      if (restMs > 0) {
        workedMs = 0;
        await pause(restMs);
      }
      const startedMs = performance.now();
      try {
        return work();
      } finally {
        workedMs += performance.now() - startedMs;
      }
    });
  }

  async function storePart(tenant: string, part: Uint8Array, heldBytes: number, isGone: () => boolean) {
    for (let waitedMs = 0; isWriterBehind() && waitedMs < backlogWaitMsMax; waitedMs += pollMs) await pause(pollMs);
    // A tenant's rate limit may be below the size of a request. Its client's retries would then never get further.
    for (let waitedMs = 0; ; waitedMs += 10 * pollMs) {
      const startedMs = performance.now();
      try {
        const result = await intake.remoteWrite({ tenant, encoding: 'remote-write-1', body: part, isSnappy: false });
        workedMs += performance.now() - startedMs;
        return result;
      } catch (error) {
        const isTemporary = error instanceof Refusal && error.httpStatus === 429;
        if (!isTemporary || waitedMs >= retryWaitMsMax || waitingBytes + heldBytes > waitingBytesMax || isGone())
          throw error;
      }
      waitingBytes += heldBytes;
      await pause(10 * pollMs);
      waitingBytes -= heldBytes;
    }
  }

  async function store(tenant: string, body: Buffer, extraLabels: SampleLine['labels'], isGone: () => boolean) {
    const problems = new Problems();
    const parts = partsOf(body, extraLabels, problems);
    let stored = 0;
    while (!isGone()) {
      const { done, value: part } = await inTurn(() => parts.next());
      if (done) break;
      if (!part) continue;
      const { written, rejected } = await storePart(tenant, part, body.length, isGone);
      stored += written?.samples ?? 0;
      if (rejected) problems.add(rejected.reason, rejected.count);
    }
    if (problems.first === undefined) return undefined;
    throw new Refusal(
      'invalid',
      `${problems.first}. Lines and samples rejected: ${problems.count}. Samples stored: ${stored}`,
    );
  }

  return {
    path: pushPaths.sampleImport,
    turns: new KeyedMutex(),
    open(headers, url) {
      const extraLabels = extraLabelsOf(url);
      return {
        encoding: bodyEncodingOf(headers),
        write: (tenant, body, isGone) => store(tenant, body, extraLabels, isGone),
      };
    },
  };
}

function extraLabelsOf(url: string): Record<string, string> {
  const pairs = new URLSearchParams(url.replace(/^[^?]*/, '')).getAll('extra_label').map((pair) => {
    const [, name, value] = /^([^=]+)=(.*)$/s.exec(pair) ?? [];
    if (name !== undefined) return [name, value];
    throw new Refusal('invalid', `invalid extra_label ${JSON.stringify(pair.slice(0, 100))}: expected name=value`);
  });
  return Object.fromEntries(pairs);
}

/** Converts a body to requests of remote write 1.0. Yields undefined whenever it has worked for a slice without one. */
function* partsOf(
  body: Buffer,
  extraLabels: SampleLine['labels'],
  problems: Problems,
): Generator<Uint8Array | undefined, void> {
  const out = new WireWriter();
  let samples = 0;
  let sliceEndMs = performance.now() + sliceMs;
  function* give(part?: Uint8Array) {
    yield part;
    sliceEndMs = performance.now() + sliceMs;
  }
  for (let start = 0, number = 1; start < body.length; number++) {
    const newline = body.indexOf(10, start);
    const end = newline < 0 ? body.length : newline;
    const line = readLine(body.subarray(start, end), number, problems);
    start = end + 1;
    const series = line && { ...line, labels: { ...line.labels, ...extraLabels } };
    for (let from = 0; series && from < series.values.length; from += partSamples) {
      const to = Math.min(from + partSamples, series.values.length);
      writeSeries(out, series, { start: from, end: to });
      samples += to - from;
      if (samples < partSamples && out.length < partBytes) continue;
      yield* give(out.finish());
      out.clear();
      samples = 0;
    }
    if (performance.now() > sliceEndMs) yield* give();
  }
  if (samples > 0) yield out.finish();
}

function readLine(bytes: Buffer, number: number, problems: Problems): SampleLine | undefined {
  try {
    if (bytes.length > lineBytesMax)
      throw new SyntaxError(`it is longer than ${lineBytesMax} bytes; divide its samples`);
    const text = bytes.toString().trim();
    if (text === '') return undefined;
    // Only the first reason is reported, and an exception costs as much as many lines.
    if (problems.first === undefined || bytes.length >= lineBytesMin) return parseSampleLine(text);
    problems.count++;
  } catch (error) {
    problems.add(`line ${number}: ${(error as Error).message}`);
  }
  return undefined;
}
