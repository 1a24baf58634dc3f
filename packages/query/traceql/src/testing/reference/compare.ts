import type { Compare } from '../../ast.ts';
import { labelOfAttribute } from '../../format.ts';
import { listedCountMin, type Series } from '../../values/series.ts';
import type { TimeSteps } from '../../values/time-steps.ts';
import { compareText, keyOf, type Value } from '../../values/values.ts';
import type { FoundSpan } from './found-spans.ts';
import { valueFor } from './read-field.ts';
import { serviceOf } from './trace-facts.ts';

/**
 * Counts the values of each attribute in the selection and in the baseline. Each value is a series with the labels
 * `__meta_type` (`selection` or `baseline`) and the attribute's name. For each attribute, the `top` most frequent
 * values of both groups are returned, and a series with the number of spans that have the attribute (`selection_total`,
 * `baseline_total`, value nil).
 */
export function compareSpans(
  { selection, top, within }: Compare,
  found: readonly FoundSpan[],
  { count }: TimeSteps,
): Series[] {
  const isSelected = ({ facts, span }: FoundSpan) =>
    (!selection || valueFor(facts, span, selection) === true) &&
    (!within || (span.startNs > within.from && span.startNs <= within.to));
  const groups = Map.groupBy(found, (one) => (isSelected(one) ? 'selection' : 'baseline'));
  return [...groups].flatMap(([type, spans]) => {
    const entries = spans.flatMap((one) => attributesOf(one).map(([name, value]) => ({ name, value, step: one.step })));
    const series = (metaType: string, name: string, value: Value, some: typeof entries): Series => ({
      labels: [
        ['__meta_type', metaType],
        [name, value],
      ],
      samples: Array.from({ length: count }, (_, step) => some.filter((entry) => entry.step === step).length),
      exemplars: [],
    });
    return [...Map.groupBy(entries, ({ name }) => name)].flatMap(([name, ofName]) => {
      const byValue = [...Map.groupBy(ofName, ({ value }) => keyOf(value))].filter(
        ([, { length }]) => length >= listedCountMin(ofName.length),
      );
      const ranked = byValue.toSorted(([a, x], [b, y]) => y.length - x.length || compareText(a, b)).slice(0, top);
      return [
        ...ranked.map(([, some]) => series(type, name, some[0]!.value, some)),
        series(`${type}_total`, name, undefined, ofName),
      ];
    });
  });
}

/** The attributes to compare: all of the span and its resource, and the built-in fields with few different values. */
function attributesOf({ facts: { root }, span }: FoundSpan): (readonly [name: string, value: Value])[] {
  const own: [string, Value][] = [
    ['name', span.name],
    ['kind', { type: 'kind', code: span.kind }],
    ['status', { type: 'status', code: span.status }],
    ['statusMessage', span.statusMessage || undefined],
    ['rootName', root?.name],
    ['rootServiceName', root && serviceOf(root)],
    ...Object.entries(span.resource).map(([key, value]): [string, Value] => [labelOfAttribute('resource', key), value]),
    ...Object.entries(span.attributes).map(([key, value]): [string, Value] => [labelOfAttribute('span', key), value]),
  ];
  return own.filter(([, value]) => value !== undefined);
}
