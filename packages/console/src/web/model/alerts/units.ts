// The unit of a rule's values. It is spelled as in the names of metrics, such as `seconds`, and a rate ends with `/s`.
import { type Format, formatOfUnit } from '../format.ts';
import { quantityOf } from '../pasted.ts';
import { unitOfCall } from '../queries.ts';
import type { Labels } from '../series.ts';

/** `humanize` alone would write 0.25 as `250m`. */
const number = '{{ if lt $value 1.0 }}{{ printf "%.3g" $value }}{{ else }}{{ humanize $value }}{{ end }}';

/** For each unit: the template that writes a value, and how many of it make a second, a byte or a whole. */
const units = new Map<string, { template: string; perBase?: number }>(
  Object.entries({
    '': { template: number },
    ratio: { template: '{{ $value | printf "%.3g" | humanizePercentage }}' },
    percent: { template: `${number}%`, perBase: 100 },
    seconds: { template: '{{ $value | humanizeDuration }}' },
    milliseconds: { template: `${number} ms`, perBase: 1e3 },
    microseconds: { template: `${number} µs`, perBase: 1e6 },
    nanoseconds: { template: `${number} ns`, perBase: 1e9 },
    bytes: { template: '{{ $value | humanize1024 }}B' },
    celsius: { template: `${number} °C` },
  }),
);

const baseOf = (unit: string): string => unit.replace(/\/s$/, '');
const rateOf = (unit: string): string => (unit.endsWith('/s') ? '/s' : '');

/** Leaves out a unit that no template can write. */
export const knownUnit = (unit = '', isPerSecond = unit.endsWith('/s')): string =>
  (units.has(baseOf(unit)) ? baseOf(unit) : '') + (isPerSecond ? '/s' : '');

/** The template that writes an alert's value. */
export const valueTemplate = (unit: string): string => (units.get(baseOf(unit))?.template ?? number) + rateOf(unit);

/** Writes values as charts do. */
export const formatIn = (unit: string): Format => formatOfUnit(baseOf(unit), unit.endsWith('/s'));

/** The unit of a threshold such as `10%` or `250 ms`. */
export function typedUnit(threshold: string): string {
  const typed = /[^\d\s.]*$/.exec(baseOf(threshold.trim()).trim())![0];
  const unit = typed === '%' ? 'ratio' : typed.endsWith('B') ? 'bytes' : /^[kMGT]?$/.test(typed) ? '' : 'seconds';
  return unit + rateOf(threshold.trim());
}

/** A typed threshold on the scale of the values: `2 s` is 2000 for a metric in milliseconds. */
export function thresholdIn(unit: string, threshold: string): number {
  const perBase = baseOf(typedUnit(threshold)) ? (units.get(baseOf(unit))?.perBase ?? 1) : 1;
  return +(quantityOf(threshold).value * perBase).toPrecision(15);
}

/** The unit that a query in TraceQL or LogQL has by its functions. */
export const unitOfRuleQuery = (language: string, query: string): string =>
  language === 'traceql' || language === 'logql' ? knownUnit(...unitOfCall(query)) : '';

const unitsOfFunctions: Labels = { Percentage: 'ratio', Duration: 'seconds', 1024: 'bytes' };

/** The annotation `unit`, or else what the rule's query or the templates of its annotations imply. */
export function unitOfRule(rule: { language: string; query: string; annotations?: Labels | undefined }): string {
  const { language, query, annotations = {} } = rule;
  const templates = Object.values(annotations).join(' ');
  const [, piped, called] = /\$value\s*\|\s*humanize(\w+)|humanize(\w+)\s+\$value/.exec(templates) ?? [];
  return (
    knownUnit(annotations.unit) ||
    unitOfRuleQuery(language, query) ||
    knownUnit(unitsOfFunctions[piped ?? called ?? ''])
  );
}
