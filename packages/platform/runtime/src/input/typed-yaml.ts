// Reads YAML into the types that a schema asks for, with errors that name the line, the field and the remedy.
import { z } from 'zod';
import { InputError } from './input-error.ts';
import { nearest } from './nearest.ts';
import { parseAmount } from './units.ts';
import { parseYaml, type YamlNode, type YamlOptions } from './yaml-tree.ts';

type YamlEntry = Extract<YamlNode, { kind: 'map' }>['entries'][number];

const entriesByKey = new WeakMap<YamlNode, Map<PropertyKey, YamlEntry>>();

export type Path = readonly PropertyKey[];

export interface FileProblem {
  readonly line: number | undefined;
  /** A path such as `spec.sinks[0].type`. Empty for the whole file. */
  readonly field: string;
  readonly message: string;
}

/** The faults of a file, in the order of their lines. Nothing of the file may be used. */
export class YamlFileError extends Error {
  override readonly name = 'YamlFileError';
  readonly problems: readonly FileProblem[];

  constructor(problems: readonly FileProblem[]) {
    const sorted = problems.toSorted((a, b) => (a.line ?? 0) - (b.line ?? 0));
    super(sorted.map((problem) => problemText(problem)).join('\n'));
    this.problems = sorted;
  }

  /** One problem that concerns no single field. */
  static of(message: string, line?: number): YamlFileError {
    return new YamlFileError([{ line, field: '', message }]);
  }

  /** A line `file:3: field: cause` for each problem. */
  in(file: string): string {
    return this.problems.map((problem) => problemText(problem, file)).join('\n');
  }
}

/** `file:12: spec.sinks[0].type: cause and remedy`. */
export function problemText({ line, field, message }: FileProblem, file?: string): string {
  const place = file === undefined ? line && `line ${line}` : [file, line].filter(Boolean).join(':');
  return [place, field, message].filter(Boolean).join(': ');
}

/** A time such as `100ms` or `1m`, in milliseconds. */
export const duration = z.string().transform((text, context) => {
  const ms = /^0$|[a-z]/i.test(text) ? parseAmount(text, 'milliseconds') : undefined;
  if (ms !== undefined && ms >= 0 && Number.isFinite(ms)) return ms;
  context.issues.push({ code: 'custom', input: text, message: 'write a time with its unit, such as 100ms, 5s or 1m' });
  return z.NEVER;
});

const kinds: Readonly<Record<string, string>> = {
  string: 'a text',
  number: 'a number',
  int: 'a whole number',
  boolean: 'true or false',
  array: 'a list, with "- " before each entry',
  object: '"key: value" lines, indented below it',
  map: '"key: value" lines, indented below it',
  record: '"key: value" lines, indented below it',
};

/** Reading ends after these, because the advice for each one takes a search among the known names. */
const problemsMax = 25;

/** With `isForeign`, every value is the string that was typed. */
export interface TypedYamlOptions extends YamlOptions {
  /** Whether empty values are null instead of absent. */
  readonly hasNulls?: boolean;
  /** For a later document of a file: the lines before it, and the list that has the problems of all documents. */
  readonly linesBefore?: number;
  readonly problems?: FileProblem[];
}

/** A YAML document or a part of it, and the problems that were found in the document so far. Paths begin at this part. */
export class TypedYaml {
  readonly problems: FileProblem[];
  readonly warnings: FileProblem[] = [];
  readonly #root: YamlNode;
  readonly #options: TypedYamlOptions;
  readonly #base: Path;

  /** Undefined if the text has no content. @throws YamlFileError if it isn't YAML */
  static parse(text: string, options: TypedYamlOptions): TypedYaml | undefined {
    try {
      const root = parseYaml(text, options);
      return root && new TypedYaml(root, options, []);
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      const { linesBefore } = options;
      throw YamlFileError.of(error.message, linesBefore === undefined ? error.line : linesBefore + (error.line ?? 1));
    }
  }

  private constructor(root: YamlNode, options: TypedYamlOptions, base: Path) {
    this.problems = options.problems ?? [];
    this.#root = root;
    this.#options = { ...options, problems: this.problems };
    this.#base = base;
  }

  /** The entries of a list. An absent list has none. */
  items(path: Path): TypedYaml[] {
    const { node } = this.#find(path);
    if (node?.kind === 'list')
      return node.items.map((_, i) => new TypedYaml(this.#root, this.#options, [...this.#base, ...path, i]));
    if (node && (node.kind === 'map' || node.text !== null)) this.report(path, `write ${kinds.array}`);
    return [];
  }

  /** The value at a path, without the keys in `except`. Undefined if it has problems. */
  read<T>(path: Path, schema: z.ZodType<T>, except: readonly string[] = []): T | undefined {
    const { node } = this.#find(path);
    const holder = { value: (node && plainOf(node, this.#options, except)) ?? {} };
    for (let attempt = 1; ; attempt++) {
      const result = schema.safeParse(holder.value, { error: messageOf });
      if (result.success) return result.data;
      // YAML guesses types, but the schema knows them: `table: 2024` is a name, and `inputs: a` a list.
      const mended = result.error.issues.filter((issue) => this.#mend(holder, path, issue));
      if (mended.length > 0 && attempt < 4) continue;
      for (const issue of result.error.issues) {
        const at = [...path, ...issue.path];
        if (issue.code !== 'unrecognized_keys') this.report(at, issue.message);
        else
          for (const key of issue.keys)
            this.report(
              [...at, key],
              unknown('key', key, [...knownKeys(issue), ...(issue.path.length === 0 ? except : [])]),
            );
      }
      return undefined;
    }
  }

  /** The line of a field, or of the nearest one above it that the file has. */
  lineOf(path: Path): number {
    return (this.#options.linesBefore ?? 0) + this.#find(path).line;
  }

  /** @throws YamlFileError if there are many problems by now */
  report(path: Path, message: string, { isWarning = false } = {}): void {
    const field = [...this.#base, ...path]
      .map((part) => (typeof part === 'number' ? `[${part}]` : `.${String(part)}`))
      .join('');
    (isWarning ? this.warnings : this.problems).push({
      line: this.lineOf(path),
      field: field.replace(/^\./, ''),
      message,
    });
    if (this.problems.length >= problemsMax) this.throwProblems();
  }

  /** @throws YamlFileError */
  throwProblems(): void {
    if (this.problems.length > 0) throw new YamlFileError(this.problems);
  }

  #find(path: Path): { readonly node: YamlNode | undefined; readonly line: number } {
    let node: YamlNode | undefined = this.#root;
    let { line } = node;
    for (const part of [...this.#base, ...path]) {
      const parent: YamlNode | undefined = node;
      if (parent?.kind === 'map' && !entriesByKey.has(parent))
        entriesByKey.set(parent, new Map(parent.entries.map((one) => [one.key, one])));
      const entry: YamlEntry | undefined = parent && entriesByKey.get(parent)?.get(part);
      node =
        parent?.kind === 'list'
          ? parent.items[part as number]
          : parent?.kind === 'scalar' && part === 0
            ? parent
            : entry?.value;
      line = entry?.line ?? node?.line ?? line;
    }
    return { node, line };
  }

  #mend(holder: { value: unknown }, base: Path, issue: z.core.$ZodIssue): boolean {
    const { node } = this.#find([...base, ...issue.path]);
    if (issue.code !== 'invalid_type' || node?.kind !== 'scalar' || node.text === null) return false;
    const { text } = node;
    const truth = /^(true|yes|on)$/i.test(text) || (/^(false|no|off)$/i.test(text) ? false : undefined);
    const readings: Record<string, unknown> = {
      string: text,
      array: [text],
      number: parseAmount(text),
      boolean: truth,
    };
    if (readings[issue.expected] === undefined) return false;
    const path = ['value', ...issue.path];
    type Holder = Record<PropertyKey, unknown>;
    const parent = path.slice(0, -1).reduce<Holder>((at, part) => at[part] as Holder, holder);
    parent[path.at(-1)!] = readings[issue.expected];
    return true;
  }
}

/** The message for a name that isn't one of the known ones. */
export function unknown(what: string, name: string, known: readonly string[]): string {
  const near = nearest(name, known);
  const advice = near ? `Did you mean "${near}"?` : known.length > 0 ? `Use one of: ${known.join(', ')}` : 'Remove it';
  return `unknown ${what} ${JSON.stringify(name.slice(0, 80))}. ${advice}`;
}

/** A number stays a text unless it can be written again as it was typed. */
function plainOf(node: YamlNode, options: TypedYamlOptions, except: readonly string[] = []): unknown {
  if (node.kind === 'list') return node.items.map((item) => plainOf(item, options));
  if (node.kind === 'map') {
    const entries = node.entries.map(({ key, value }) => [
      key,
      except.includes(key) ? undefined : plainOf(value, options),
    ]);
    return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
  }
  const { text, block = text } = node;
  if (text === null) return options.hasNulls ? null : undefined;
  if (options.isForeign) return block;
  if (text === 'true' || text === 'false') return text === 'true';
  return Number.isFinite(Number(text)) && String(Number(text)) === text ? Number(text) : text;
}

/** `messageOf` leaves the known keys in the message of an issue about unknown ones. */
const knownKeys = ({ message }: z.core.$ZodIssue): string[] => message.split(' ').filter(Boolean);

function messageOf(issue: z.core.$ZodRawIssue): string | undefined {
  if (issue.code === 'unrecognized_keys') return Object.keys((issue.inst as z.ZodObject).shape).join(' ');
  if (issue.code === 'invalid_type') {
    const wanted = kinds[issue.expected] ?? issue.expected;
    if (issue.input == null) return `this is missing. Add it, with ${wanted}`;
    return `write ${wanted}${issue.expected === 'string' ? '. Put a value that begins with { or [ in single quotes' : ''}`;
  }
  if (issue.code === 'invalid_value') {
    const values = issue.values.map(String);
    if (issue.input === undefined) return `this is missing. Add it, with ${values.join(' or ')}`;
    return unknown('value', String(issue.input), values);
  }
  if (issue.code === 'too_small' && issue.origin === 'number')
    return `write at least ${Number(issue.minimum) + (issue.inclusive ? 0 : 1)}`;
  if (issue.code === 'too_small' && issue.minimum === 1) return 'this must not be empty';
  return issue.code === 'too_big' && issue.origin === 'number' ? `write at most ${issue.maximum}` : undefined;
}
