// Encodes the series of sources as Prometheus sends them by remote write 1.0.
import { remoteWriteHeaders } from '@signaldb/otlp-rows/testing/remote-write';
import type { Family, Labels } from './families.ts';
import type { Source, Target } from './source.ts';
import { compress, Gap, type Template, TemplateWriter } from './template.ts';

export const writeHeaders = { ...remoteWriteHeaders[1], 'x-prometheus-remote-write-version': '0.1.0' };
export const samplesPerRequest = 2000;

/** A source, and the position of its first value in the request. */
interface Member {
  readonly source: Source;
  readonly first: number;
}

/** Groups sources as a scrape does: by target, and then by family. */
function scrapesOf(sources: readonly Source[]): [Target, [Family, Member[]][]][] {
  let next = 0;
  const members = sources.map((source) => {
    const first = next;
    next += source.values.length;
    return { source, first };
  });
  return [...Map.groupBy(members, ({ source }) => source.target)].map(([target, ofTarget]) => [
    target,
    [...Map.groupBy(ofTarget, ({ source }) => source.catalog)].flatMap(([{ families }, ofCatalog]) =>
      families.map((family): [Family, Member[]] => [family, ofCatalog]),
    ),
  ]);
}

interface Label {
  readonly name: string;
  /** The encoded `Label`. */
  readonly field: Uint8Array;
}

const sortedLabels = new WeakMap<Labels, Label[]>();
const scratch = new TemplateWriter();

/** By name and value. Most labels are on many sources. */
const knownLabels = new Map<string, Label>();

function labelOf([name, value]: [string, string]): Label {
  const key = `${name}=${value}`;
  const known = knownLabels.get(key);
  if (known) return known;
  scratch.clear();
  const start = scratch.open(1);
  scratch.text(1, name);
  scratch.text(2, value);
  scratch.close(start);
  const label = { name, field: Buffer.from(scratch.written) };
  knownLabels.set(key, label);
  return label;
}

function labelsOf(labels: Labels, target?: Target): Label[] {
  let sorted = sortedLabels.get(labels);
  if (sorted) return sorted;
  sorted = Object.entries(target ? { ...labels, job: target.job, instance: target.instance } : labels).map(labelOf);
  sorted.sort((a, b) => (a.name < b.name ? -1 : 1));
  sortedLabels.set(labels, sorted);
  return sorted;
}

/** Visits each series with its sorted labels, which are valid during the call. */
function eachSeries(
  sources: readonly Source[],
  visit: (labels: readonly Label[], position: number, target: Target) => void,
): void {
  const merged: Label[] = [];
  for (const [target, families] of scrapesOf(sources))
    for (const [family, members] of families)
      for (const { source, first } of members) {
        const shared = labelsOf(source.labels, target);
        for (const [i, series] of family.series.entries()) {
          let next = 0;
          merged.length = 0;
          for (const label of labelsOf(series)) {
            while (next < shared.length && shared[next]!.name < label.name) merged.push(shared[next++]!);
            merged.push(label);
          }
          while (next < shared.length) merged.push(shared[next++]!);
          visit(merged, first + family.first + i, target);
        }
      }
}

export function writeSample(
  writer: TemplateWriter,
  position: number,
  { offsetMs }: Pick<Target, 'offsetMs'>,
  isStale: boolean,
): void {
  const sample = writer.open(2);
  writer.tag(1, 1);
  if (isStale) writer.fixed64(2, 0x7ff0_0000);
  else writer.gap(Gap.double, position);
  writer.tag(2, 0);
  writer.gap(Gap.timeMs, offsetMs);
  writer.close(sample);
}

/** All requests are encoded in one buffer, because large allocations cause full garbage collections. */
const requestWriter = new TemplateWriter();

/** The template takes the values of the sources, one after another. With `isStale`, it has stale markers instead. */
export function encodeSources(sources: readonly Source[], isStale: boolean): Template {
  const writer = requestWriter;
  writer.clear();
  eachSeries(sources, (labels, position, target) => {
    const series = writer.open(1);
    for (const { field } of labels) writer.raw(field);
    writeSample(writer, position, target, isStale);
    writer.close(series);
  });
  return compress(writer.template());
}
