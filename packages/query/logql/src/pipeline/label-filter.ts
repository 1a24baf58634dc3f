import { comparisons } from '@signaldb/promql/vector';
import type { LabelFilter } from '../ast.ts';
import { type Unit, unitReaders } from '../values/units.ts';
import type { Line, Step } from './line.ts';

const rememberedMax = 4096;
const rememberedLengthMax = 64;

/** Remembers the results of a function for short texts, because the values of most labels repeat. */
function remembering<T>(compute: (text: string) => T): (text: string) => T {
  const known = new Map<string, T>();
  return (text) => {
    let result = known.get(text);
    if (result !== undefined) return result;
    result = compute(text);
    if (known.size < rememberedMax && text.length <= rememberedLengthMax) known.set(text, result);
    return result;
  };
}

/** Converts the values of one label. The result is a number, or the reason why there is none. */
export const converter = (unit: Unit): ((text: string) => number | string) => remembering(unitReaders[unit]);

/** A label filter. A value that can't be converted is an error, and its line is kept. */
export function labelFilterStep(
  line: Line,
  filter: LabelFilter,
  converters = new Map<string, ReturnType<typeof converter>>(),
): Step {
  switch (filter.type) {
    case 'matcher': {
      const { name, operator, matches } = filter.matcher;
      const label = line.pin(name);
      const test = operator.endsWith('~') ? remembering(matches) : matches;
      // Filters can't read the details of an error.
      return label === line.errorDetails ? () => test('') : () => test(label.value ?? '');
    }
    case 'comparison': {
      // The comparisons of one label share what they remember, because a list may have thousands of them.
      const key = `${filter.unit} ${filter.name}`;
      const convert = converters.get(key) ?? converter(filter.unit);
      converters.set(key, convert);
      const [label, compare] = [line.pin(filter.name), comparisons[filter.operator]];
      return () => {
        if (label.value === undefined || line.isOfError(label)) return false;
        const value = convert(label.value);
        if (typeof value === 'number') return compare(value, filter.value);
        if (line.error.value === undefined) line.fail('LabelFilterErr', value);
        return true;
      };
    }
    case 'ip': {
      const [label, test] = [line.pin(filter.name), remembering(filter.matches)];
      return () =>
        line.error.value !== undefined ||
        (label.value !== undefined && test(label.value) === (filter.operator === '='));
    }
    default: {
      const [left, right] = [
        labelFilterStep(line, filter.left, converters),
        labelFilterStep(line, filter.right, converters),
      ];
      if (filter.type === 'or') return () => left() || right();
      // The right side runs in any case. It may set an error, which stays if an enclosing `or` keeps the line.
      return () => {
        const passes = left();
        return right() && passes;
      };
    }
  }
}
