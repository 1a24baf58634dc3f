// The documents of rule files and test files, and the kinds of fields that both have.
import { type operatorYamlLimits, z } from '@signaldb/runtime';
import { type FileProblem, TypedYaml, YamlFileError } from '@signaldb/runtime/typed-yaml';
import { durationMs } from './rule-group.ts';

/** Quotes a value for a message. */
export const shown = (text: string): string => JSON.stringify(text.length > 80 ? `${text.slice(0, 80)}…` : text);

/** A field without a value counts as absent. */
export const optional = <T>(schema: z.ZodType<T>) => schema.nullish().transform((value) => value ?? undefined);

export const text = optional(z.string());
export const requiredText = z.string().regex(/\S/, 'this must not be empty');

/** A duration as it is written. */
export const duration = text
  .transform((value) => value || undefined)
  .refine((value) => value === undefined || durationMs(value) !== undefined, {
    error: ({ input }) => `write a duration such as 30s, 5m or 1h30m, not ${shown(String(input))}`,
  });

/** Labels or annotations. Unlike `z.record`, this keeps the name `__proto__`. */
export const stringMap = z
  .preprocess(
    (value) => (typeof value === 'object' && !Array.isArray(value) ? new Map(Object.entries(value ?? {})) : value),
    z.map(z.string(), text).default(new Map()),
  )
  .transform((map) => Object.fromEntries(Array.from(map, ([name, value = '']) => [name, value])));

/** Raises the limits of the YAML reader. */
export type YamlLimits = Partial<typeof operatorYamlLimits>;

export const anyMapping = z.looseObject({}, 'the file must be a mapping of "key: value" lines');

const documentsMax = 1000;

/**
 * Calls `read` with the documents of a YAML file, and returns its result.
 * @throws YamlFileError if the YAML is invalid, or if `read` has reported a problem
 */
export function readDocuments<T>(text: string, limits: YamlLimits, read: (documents: TypedYaml[]) => T): T {
  const parts = text.split(/(?<=^|\n)(?=---(?:\s|$))/, documentsMax + 1);
  if (parts.length > documentsMax)
    throw YamlFileError.of(`the file has more than ${documentsMax} documents. Split it`, 1);
  const problems: FileProblem[] = [];
  const documents: TypedYaml[] = [];
  let linesBefore = 0;
  for (const part of parts) {
    const options = { limits, isForeign: true, hasNulls: true, linesBefore, problems };
    const document = /^%YAML .*$/.test(part.trimEnd()) ? undefined : TypedYaml.parse(part, options);
    if (document?.read([], anyMapping)) documents.push(document);
    linesBefore += part.split('\n').length - 1;
  }
  const result = read(documents);
  if (problems.length > 0) throw new YamlFileError(problems);
  return result;
}
