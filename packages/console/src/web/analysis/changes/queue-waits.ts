// Finds consumers that lag behind their queue. No span lasts as long as a message waits, so the wait is read from
// examples: from the end of the span that sent a message to the start of the one that consumes it.

import { readFact, spanFieldsOf } from '@signaldb/conventions';
import { msOfNs } from '../../model/format.ts';
import { quote } from '../../model/queries.ts';
import { totalOf } from '../../model/series.ts';
import { hexId, type OtlpTrace } from '../../model/traces/span-tree.ts';
import { serviceField } from '../services.ts';
import { findTraces, inBatches, labelsOf, type Source } from '../source.ts';
import { changeKinds } from './change-kinds.ts';
import { endsOf, Measures, type Period, type Points, valuesOf } from './measures.ts';

const [consumersMax, laggingMax, examplesMax, stepsMax] = [20, 3, 10, 24];
/** A shorter wait is no lag. */
const lagSecondsMin = 1;

interface Wait {
  readonly seconds: number;
  readonly queue: string;
}

/** When a span ended. Undefined if it wasn't stored. */
async function endMsOf(source: Source, traceId: string, spanId: string): Promise<number | undefined> {
  const { trace } = await source.get<{ trace?: OtlpTrace }>(`api/v2/traces/${encodeURIComponent(traceId)}`, { spanId });
  const endNs = trace?.resourceSpans
    ?.flatMap(({ scopeSpans = [] }) => scopeSpans.flatMap(({ spans = [] }) => spans))
    .find((span) => hexId(span.spanId) === spanId.padStart(16, '0'))?.endTimeUnixNano;
  return endNs ? msOfNs(endNs) : undefined;
}

/** The wait of one of the last messages that a service has consumed in the source's range. */
async function loadWait(source: Source, service: string): Promise<Wait | undefined> {
  const fields = ['span:parentID', 'link:traceID', 'link:spanID', ...spanFieldsOf('messagingDestination')];
  const query = `{ kind = consumer && ${serviceField} = ${quote(service)} } | select(${fields})`;
  const examples = (await findTraces(source, query, examplesMax)).flatMap((trace) => {
    const span = trace.spanSets?.[0]?.spans?.[0];
    const labels = labelsOf(span?.attributes);
    const senderId = labels['link:spanID'] || labels['span:parentID'];
    if (!span || !senderId) return [];
    const startMs = msOfNs(span.startTimeUnixNano);
    const traceId = labels['link:traceID'] || trace.traceID;
    return { labels, traceId, senderId, startMs, ageMs: startMs - msOfNs(trace.startTimeUnixNano) };
  });
  // A high percentile also sees the lag of one partition among a few.
  const example = examples.sort((a, b) => a.ageMs - b.ageMs)[Math.floor(examples.length * 0.8)];
  const sentMs = example && (await endMsOf(source, example.traceId, example.senderId));
  if (!example || !sentMs) return undefined;
  const queue = readFact('messagingDestination', (name) => example.labels[name]);
  return { seconds: Math.max(0, example.startMs - sentMs) / 1000, queue };
}

/** `consumed` has the counts of consumer spans in `whole`, by service. Only those that lag at a glance are read in all steps. */
export async function loadQueueChanges(
  source: Source,
  whole: Period,
  consumed: ReadonlyMap<string, Points>,
): Promise<Pick<Measures, 'changes' | 'message'>> {
  const step = whole.step * Math.ceil(endsOf(whole).length / stepsMax);
  const period = { start: whole.end - step * Math.floor((whole.end - whole.start) / step), end: whole.end, step };
  const measures = new Measures(source, [period]);
  const waitAt = (service: string, end: number) =>
    loadWait({ ...source, fromMs: (end - step) * 1000, toMs: end * 1000 }, service);
  const consumers = [...consumed]
    .map(([key, points]) => ({
      service: valuesOf(key)[0],
      count: totalOf([{ points }]),
      ends: endsOf(period).filter((end) =>
        [...points].some(([time, count]) => count > 0 && time > end - step && time <= end),
      ),
    }))
    .sort((a, b) => b.count - a.count)
    .slice(0, consumersMax);

  /** By how many seconds the wait has grown, at the end of the range or in its middle. */
  async function growthOf({ service, ends }: (typeof consumers)[number]): Promise<number> {
    const inRange = ends.filter((end) => end * 1000 > source.fromMs);
    let seconds = 0;
    for (const end of new Set([inRange.at(-1), inRange[Math.floor(inRange.length / 2)]]))
      if (end) seconds = Math.max(seconds, (await waitAt(service, end))?.seconds ?? 0);
    if (seconds < lagSecondsMin) return 0;
    const before = (await waitAt(service, ends[0]!))?.seconds ?? 0;
    return seconds >= changeKinds.queueWait.rule.ratioMin * before ? seconds - before : 0;
  }

  try {
    const glanced = await inBatches(consumers, async (one) => ({ ...one, growth: await growthOf(one) }));
    const lagging = glanced.filter(({ growth }) => growth > 0).sort((a, b) => b.growth - a.growth);
    for (const { service, ends } of lagging.slice(0, laggingMax)) {
      const found = await inBatches(ends, (end) => waitAt(service, end));
      const waits = found
        .flatMap((wait, i) => (wait ? { ...wait, end: ends[i]! } : []))
        .sort((a, b) => b.seconds - a.seconds);
      measures.compare(
        { kind: 'queueWait', service, name: waits[0]?.queue ?? '' },
        new Map(waits.map(({ end, seconds }) => [end, seconds])),
        new Map(waits.map(({ end }) => [end, 1])),
      );
    }
  } catch (error) {
    measures.message = `waits in queues are left out: ${(error as Error).message}`;
  }
  return measures;
}
