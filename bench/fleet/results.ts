// Responses of Prometheus' API in a form that is independent of their order and of the stream's end.

/** By series or by text: its points, as seconds since the stream's end and a value in turn. Lists have no points. */
export type Result = Readonly<Record<string, readonly (number | string)[]>>;

type Labels = Record<string, string>;
type Point = [seconds: number, value: string];
interface Series {
  readonly metric: Labels;
  readonly value?: Point;
  readonly values?: Point[];
}

/** Sums depend on the order of their terms. */
const relativeErrorMax = 1e-9;

const keyOf = (labels: Labels): string =>
  `{${Object.keys(labels)
    .sort()
    .map((name) => `${name}=${JSON.stringify(labels[name])}`)}}`;

export function resultOf(body: string, endMs: number): Result {
  const { data } = JSON.parse(body) as { data: (string | Labels)[] | { result: Series[] } };
  const entries = Array.isArray(data)
    ? data.map((item) => [typeof item === 'string' ? item : keyOf(item), []] as const)
    : data.result.map(({ metric, value, values = [value!] }) => {
        const points = values.flatMap(([seconds, text]) => [(Math.round(1000 * seconds) - endMs) / 1000, text]);
        return [keyOf(metric), points] as const;
      });
  const result: Record<string, readonly (number | string)[]> = {};
  for (const [key, points] of entries) result[Object.hasOwn(result, key) ? `${key} (again)` : key] = points;
  return result;
}

function isClose(actual: number | string, expected: number | string): boolean {
  const [a, b] = [Number(actual), Number(expected)];
  return actual === expected || Math.abs(a - b) <= relativeErrorMax * Math.abs(b);
}

/** Describes the first difference, if there is one. */
export function differenceOf(actual: Result, expected: Result): string | undefined {
  const counts = `it has ${Object.keys(actual).length} entries instead of ${Object.keys(expected).length}`;
  const surplus = Object.keys(actual).find((key) => !Object.hasOwn(expected, key));
  if (surplus !== undefined) return `${surplus} is surplus; ${counts}`;
  for (const [key, points] of Object.entries(expected)) {
    const own = actual[key];
    if (!own) return `${key} is missing; ${counts}`;
    if (own.length !== points.length) return `${key} has ${own.length / 2} points instead of ${points.length / 2}`;
    for (let i = 0; i < points.length; i += 2)
      if (own[i] !== points[i] || !isClose(own[i + 1]!, points[i + 1]!))
        return `${key} has ${own[i + 1]} at ${own[i]} s instead of ${points[i + 1]} at ${points[i]} s`;
  }
  return undefined;
}
