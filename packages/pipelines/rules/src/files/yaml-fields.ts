// Reads the fields of rule files and test files, and collects their problems with line numbers.
import { InputError, nearest, type operatorYamlLimits, parseYaml, type YamlNode } from '@signaldb/runtime';
import { durationMs, type StringMap } from './rule-group.ts';

/** A file is invalid. Nothing of it may be used. */
export class RuleFileError extends Error {
  override readonly name = 'RuleFileError';
  readonly problems: readonly InputError[];

  constructor(problems: readonly InputError[]) {
    super(problems.map(({ line, message }) => (line ? `line ${line}: ${message}` : message)).join('\n'));
    this.problems = problems;
  }

  /** A line `file:3: cause` for each problem. */
  in(file: string): string {
    return this.problems.map((problem) => problem.in(file)).join('\n');
  }
}

const problemsMax = 20;
const documentsMax = 1000;

/** Quotes a value for a message. */
export const shown = (text: string): string => JSON.stringify(text.length > 80 ? `${text.slice(0, 80)}…` : text);

/** One YAML document of a file. */
interface Document {
  readonly linesBefore: number;
  readonly problems: InputError[];
}

/** A mapping. An absent or invalid value reads as undefined, so that reading goes on to further problems. */
export class Fields {
  readonly #document: Document;
  readonly #line: number;
  readonly #entries: ReadonlyMap<string, { readonly line: number; readonly value: YamlNode }>;

  constructor(document: Document, node: YamlNode, what: string) {
    this.#document = document;
    this.#line = node.line;
    this.#entries = new Map(node.kind === 'map' ? node.entries.map((entry) => [entry.key, entry]) : []);
    if (node.kind !== 'map') throw this.#failure(`${what} must be a mapping of "key: value" lines`);
  }

  #failure(message: string): RuleFileError {
    this.report(undefined, message);
    return new RuleFileError(this.#document.problems);
  }

  lineOf(key?: string): number {
    return this.#document.linesBefore + (this.#entries.get(key ?? '')?.line ?? this.#line);
  }

  /** Records a problem at a field, or at the start of the mapping. */
  report(key: string | undefined, message: string): undefined {
    const { problems } = this.#document;
    if (problems.push(new InputError(message, this.lineOf(key))) >= problemsMax) throw new RuleFileError(problems);
    return undefined;
  }

  get keys(): string[] {
    return [...this.#entries.keys()];
  }

  /** Reports all fields but these. */
  allow(keys: readonly string[]): this {
    for (const key of this.keys.filter((one) => !keys.includes(one))) {
      const meant = nearest(key.slice(0, 80), keys);
      this.report(key, `unknown field ${shown(key)}. ${meant ? `Did you mean "${meant}"?` : `Use ${keys.join(', ')}`}`);
    }
    return this;
  }

  #value(key: string): YamlNode | undefined {
    const value = this.#entries.get(key)?.value;
    return value?.kind === 'scalar' && value.text === null ? undefined : value;
  }

  has(key: string): boolean {
    return this.#value(key) !== undefined;
  }

  string(key: string): string | undefined {
    const value = this.#value(key);
    if (value === undefined || value.kind === 'scalar') return value && (value.block ?? value.text!);
    return this.report(key, `${shown(key)} must be a string. Put a value that begins with { or [ in single quotes`);
  }

  required(key: string): string {
    const text = this.string(key);
    if (!text?.trim() && (text !== undefined || !this.has(key))) this.report(key, `"${key}" is missing or empty`);
    return text ?? '';
  }

  /** A duration as it is written. */
  duration(key: string): string | undefined {
    const text = this.string(key) || undefined;
    if (text === undefined || durationMs(text) !== undefined) return text;
    return this.report(key, `"${key}" must be a duration such as 30s, 5m or 1h30m, not ${shown(text)}`);
  }

  choice<T extends string>(key: string, choices: readonly T[]): T | undefined {
    const text = this.string(key);
    if (text === undefined || choices.includes(text as T)) return text as T | undefined;
    return this.report(key, `"${key}" must be one of ${choices.join(', ')}, not ${shown(text)}`);
  }

  mapping(key: string): Fields | undefined {
    const value = this.#value(key);
    return value && new Fields(this.#document, value, `"${key}"`);
  }

  stringMap(key: string): StringMap | undefined {
    const fields = this.mapping(key);
    return fields && Object.fromEntries(fields.keys.map((name) => [name, fields.string(name) ?? '']));
  }

  #items(key: string): readonly YamlNode[] {
    const value = this.#value(key);
    if (value === undefined || value.kind === 'list') return value?.items ?? [];
    return this.report(key, `"${key}" must be a list, with "- " before each item`) ?? [];
  }

  mappings(key: string): Fields[] {
    return this.#items(key).map((item) => new Fields(this.#document, item, `each item of "${key}"`));
  }

  strings(key: string): string[] {
    return this.#items(key).flatMap((item) =>
      item.kind === 'scalar' ? [item.text ?? ''] : (this.report(key, `each item of "${key}" must be a string`) ?? []),
    );
  }
}

/** Raises the limits of the YAML reader. */
export type YamlLimits = Partial<typeof operatorYamlLimits>;

/**
 * Calls `read` with the documents of a YAML file, and returns its result.
 * @throws RuleFileError if the YAML is invalid, or if `read` has reported a problem
 */
export function readDocuments<T>(text: string, limits: YamlLimits, read: (documents: Fields[]) => T): T {
  const problems: InputError[] = [];
  const parts = text.split(/(?<=^|\n)(?=---(?:\s|$))/, documentsMax + 1);
  if (parts.length > documentsMax)
    throw new RuleFileError([new InputError(`the file has more than ${documentsMax} documents. Split it`, 1)]);
  const documents: Fields[] = [];
  let linesBefore = 0;
  for (const part of parts) {
    try {
      const root = /^%YAML .*$/.test(part.trimEnd()) ? undefined : parseYaml(part, { limits, isForeign: true });
      if (root) documents.push(new Fields({ linesBefore, problems }, root, 'the file'));
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      throw new RuleFileError([new InputError(error.message, linesBefore + (error.line ?? 1))]);
    }
    linesBefore += part.split('\n').length - 1;
  }
  const result = read(documents);
  if (problems.length > 0) throw new RuleFileError(problems.sort((a, b) => a.line! - b.line!));
  return result;
}
