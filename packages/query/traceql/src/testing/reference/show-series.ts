import { kindCodes, statusCodes } from '../../intrinsics.ts';
import type { Series } from '../../values/series.ts';
import { type Keyword, type Scalar, scalarsOf, type Value } from '../../values/values.ts';

/** Formats each series as a line, for tests and examples: `{name="GET /"} 1 0 -`. `-` means that there is no sample. */
export function showSeries(series: readonly Series[]): string[] {
  return series.map(({ labels, samples }) => {
    const names = labels.map(([name, value]) => `${name}=${showValue(value)}`).join(', ');
    const numbers = samples.map((sample) => (sample === undefined ? '-' : String(Number(sample.toPrecision(6)))));
    return [`{${names}}`, ...numbers].join(' ');
  });
}

function showValue(value: Value): string {
  if (value === undefined) return 'nil';
  const texts = scalarsOf(value).map(showScalar).join(', ');
  return Array.isArray(value) ? `[${texts}]` : texts;
}

function showScalar(value: Scalar): string {
  if (typeof value === 'object') return nameOfKeyword(value);
  return typeof value === 'string' ? JSON.stringify(value) : String(value);
}

/** The name of a status or kind, or its number if it has no name. */
function nameOfKeyword({ type, code }: Keyword): string {
  const names: Readonly<Record<string, number>> = type === 'status' ? statusCodes : kindCodes;
  return Object.keys(names).find((name) => names[name] === code) ?? String(code);
}
