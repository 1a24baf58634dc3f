// VictoriaMetrics' import API, to which vmctl sends Prometheus' snapshots and the blocks of Thanos and Mimir.
import { pushPaths } from '@signaldb/http-writes';
import { WireWriter } from '@signaldb/otlp';
import { pause } from '@signaldb/runtime/async';
import type { Intake } from '../intake.ts';
import { Refusal } from '../refusal.ts';
import { bodyEncodingOf } from './http-body.ts';
import type { PushRoute } from './push-route.ts';
import { parseSampleLine, type SampleLine, writeSeries } from './sample-lines.ts';

/** A request is stored in parts of about this size, between which live writes are served. */
const partSamples = 10_000;
const partBytes = 1 << 20;
/** As in VictoriaMetrics. */
const lineBytesMax = 10 << 20;
/** How long a part waits for the writer to catch up, and for a rejection that is temporary. */
const backlogWaitMsMax = 1000;
const retryWaitMsMax = 30_000;
const pollMs = 50;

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
 * Imports give way to live writes: an acceptor stores one at a time, in at most half of its time, and waits while its
 * writer is behind. The same request gives the same parts, so a retry stores only those that are missing.
 */
export function sampleImportRoute(intake: Intake, isWriterBehind: () => boolean): PushRoute {
  let previous: Promise<unknown> = Promise.resolve();

  async function storePart(tenant: string, body: Uint8Array) {
    for (let waitedMs = 0; isWriterBehind() && waitedMs < backlogWaitMsMax; waitedMs += pollMs) await pause(pollMs);
    // A tenant's rate limit may be below the size of a request. Its client's retries would then never get further.
    for (let waitedMs = 0; ; waitedMs += 10 * pollMs) {
      try {
        return await intake.remoteWrite({ tenant, encoding: 'remote-write-1', body, isSnappy: false });
      } catch (error) {
        if (!(error instanceof Refusal) || error.httpStatus !== 429 || waitedMs >= retryWaitMsMax) throw error;
      }
      await pause(10 * pollMs);
    }
  }

  async function store(tenant: string, body: Buffer, extraLabels: SampleLine['labels']): Promise<undefined> {
    const problems = new Problems();
    let stored = 0;
    for await (const part of partsOf(body, extraLabels, problems)) {
      const { written, rejected } = await storePart(tenant, part);
      stored += written?.samples ?? 0;
      if (rejected) problems.add(rejected.reason, rejected.count);
    }
    if (problems.first === undefined) return;
    throw new Refusal(
      'invalid',
      `${problems.first}. Lines and samples rejected: ${problems.count}. Samples stored: ${stored}`,
    );
  }

  return {
    path: pushPaths.sampleImport,
    open(headers, url) {
      const extraLabels = extraLabelsOf(url);
      return {
        encoding: bodyEncodingOf(headers),
        write(tenant, body) {
          const done = previous.then(() => store(tenant, body, extraLabels));
          previous = done.catch(() => {});
          return done;
        },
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

/** Converts a body to requests of remote write 1.0, and pauses as long as it has worked. */
async function* partsOf(
  body: Buffer,
  extraLabels: SampleLine['labels'],
  problems: Problems,
): AsyncGenerator<Uint8Array> {
  const out = new WireWriter();
  let samples = 0;
  let resumedMs = performance.now();
  const rest = async () => {
    const workedMs = performance.now() - resumedMs;
    if (workedMs < 10) return;
    await pause(Math.min(workedMs, 200));
    resumedMs = performance.now();
  };
  for (let start = 0, number = 1; start < body.length; number++) {
    const newline = body.indexOf(10, start);
    const end = newline < 0 ? body.length : newline;
    const line = readLine(body.subarray(start, end), (reason) => problems.add(`line ${number}: ${reason}`));
    start = end + 1;
    const series = line && { ...line, labels: { ...line.labels, ...extraLabels } };
    for (let from = 0; series && from < series.values.length; from += partSamples) {
      const to = Math.min(from + partSamples, series.values.length);
      writeSeries(out, series, from, to);
      samples += to - from;
      if (samples < partSamples && out.length < partBytes) continue;
      yield out.finish();
      out.clear();
      samples = 0;
      await rest();
    }
    await rest();
  }
  if (samples > 0) yield out.finish();
}

function readLine(bytes: Buffer, onInvalid: (reason: string) => void): SampleLine | undefined {
  try {
    if (bytes.length > lineBytesMax)
      throw new SyntaxError(`it is longer than ${lineBytesMax} bytes; divide its samples`);
    const text = bytes.toString().trim();
    return text === '' ? undefined : parseSampleLine(text);
  } catch (error) {
    onInvalid((error as Error).message);
    return undefined;
  }
}
