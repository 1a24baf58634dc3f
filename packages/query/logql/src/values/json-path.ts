import { ArgumentError } from '@signaldb/query-kit/errors';
import { quote } from './quote.ts';

/** Keys of objects and positions in arrays, outermost first. */
export type JsonPath = readonly (string | number)[];

const step = /\s*(?:(\.\s*)?([a-zA-Z_]\w*)|\[\s*(?:(\d+)|"([^"]*)")\s*\])/y;

/**
 * Parses a path such as `request.headers["User-Agent"]` or `servers[0]`.
 * @throws ArgumentError if it is invalid
 */
export function parseJsonPath(text: string): JsonPath {
  const path: (string | number)[] = [];
  const source = text.trim();
  step.lastIndex = 0;
  do {
    const [found, dot, field, index, key] = step.exec(source) ?? [];
    if (found === undefined || (field !== undefined && (dot !== undefined) !== path.length > 0))
      throw new ArgumentError(`cannot parse expression ${quote(text)}; write a path such as a.b[0]["c d"]`);
    path.push(field ?? key ?? Number(index));
  } while (step.lastIndex < source.length);
  return path;
}
