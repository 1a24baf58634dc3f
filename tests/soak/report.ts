import { type Measure, measureNames, measures, type Sample } from './measures.ts';
import { trendOf } from './trend.ts';

/** The width of a column, in which its title, its unit and every value fit. */
const widthOf = ({ title, unit }: Measure) => Math.max(7, title.length, unit.length);

const line = (time: string, spans: string, textOf: (name: keyof Sample) => string) =>
  [
    time.padStart(7),
    spans.padStart(11),
    ...measureNames.map((name) => textOf(name).padStart(widthOf(measures[name]))),
  ].join(' ');

/** The titles and units of the columns of {@link sampleLine}. */
export function headerLines(): string {
  return `${line('time', 'spans', (name) => measures[name].title)}\n${line('', '', (name) => measures[name].unit)}`;
}

/** Formats a sample as a line of the table. */
export function sampleLine(elapsedMs: number, spans: number, sample: Sample): string {
  const seconds = Math.round(elapsedMs / 1000);
  const time = `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
  return line(time, String(spans), (name) => shown(sample[name], measures[name]));
}

/** A table of the values that level off, and a description of those that don't. */
export function judge<Name extends string>(
  samples: readonly Readonly<Record<Name, number>>[],
  judged: Readonly<Record<Name, Measure>>,
  warmUpShare?: number,
): { lines: string[]; growing: string[] } {
  const lines = [`${''.padEnd(14)} ${'level'.padStart(10)} ${'growth'.padStart(10)} ${'allowed'.padStart(10)}`];
  const growing: string[] = [];
  for (const [name, measure] of Object.entries(judged) as [Name, Measure][]) {
    const values = samples.map((sample) => sample[name]).filter(Number.isFinite);
    const { level, growth, isGrowing } = trendOf(values, measure, warmUpShare);
    const allowed = Math.max(measure.amountMax, level * measure.shareMax);
    const numbers = [level, growth, allowed].map((value) => shown(value, measure).padStart(10)).join(' ');
    lines.push(`${measure.title.padEnd(14)} ${numbers} ${measure.unit.padEnd(8)} ${isGrowing ? 'GROWS' : 'level'}`);
    if (isGrowing)
      growing.push(
        `${measure.title} doesn't level off: it grew by ${shown(growth, measure)} ${measure.unit} from a level of ${shown(level, measure)}, and may by ${shown(allowed, measure)} (${measure.meaning})`,
      );
  }
  return { lines, growing };
}

const shown = (value: number, { digits }: Measure) => (Number.isFinite(value) ? value.toFixed(digits) : '-');
