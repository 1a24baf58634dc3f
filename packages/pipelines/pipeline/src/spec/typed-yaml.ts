// Reads YAML into the types that a schema asks for, with errors that name the line, the field and the remedy.
import type { PipelineProblem } from '@signaldb/protocol';
import { InputError, nearest, operatorYamlLimits, parseAmount, parseYaml, type YamlNode } from '@signaldb/runtime';
import { z } from 'zod';

type YamlEntry = Extract<YamlNode, { kind: 'map' }>['entries'][number];

/** Any account can have a file checked, in the thread that serves all others. 150 steps take about 10,000 tokens. */
const pipelineLimits = { tokens: 30_000, values: 30_000 };

const entriesByKey = new WeakMap<YamlNode, Map<PropertyKey, YamlEntry>>();

export type Path = readonly PropertyKey[];

/** The faults of a pipeline's file, in the order of their lines. */
export class PipelineFileError extends Error {
  override readonly name = 'PipelineFileError';
  readonly problems: readonly PipelineProblem[];

  constructor(problems: readonly PipelineProblem[]) {
    const sorted = problems.toSorted((a, b) => (a.line ?? 0) - (b.line ?? 0));
    super(sorted.map((problem) => problemText(problem)).join('\n'));
    this.problems = sorted;
  }
}

/** `file:12: spec.sinks[0].type: cause and remedy`. */
export function problemText({ line, field, message }: PipelineProblem, file?: string): string {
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
  record: '"key: value" lines, indented below it',
};

/** Reading ends after these, because the advice for each one takes a search among the known names. */
const problemsMax = 25;

/** A YAML file, and the problems that were found in it so far. */
export class TypedYaml {
  readonly problems: PipelineProblem[] = [];
  readonly warnings: PipelineProblem[] = [];
  readonly #root: YamlNode;

  readonly #empty: null | undefined;

  /**
   * @param hasRows whether it is a local file with sample rows. It may be large then, and empty values are null instead of absent
   * @throws PipelineFileError if the text isn't YAML
   */
  constructor(text: string, { hasRows = false } = {}) {
    this.#empty = hasRows ? null : undefined;
    try {
      const root = parseYaml(text, { limits: hasRows ? operatorYamlLimits : pipelineLimits });
      if (!root) throw new InputError('the file is empty. "signaldb init" writes an example');
      this.#root = root;
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      throw new PipelineFileError([{ line: error.line, field: '', message: error.message }]);
    }
  }

  /** The value at a path, without the keys in `except`. Undefined if it has problems. */
  read<T>(path: Path, schema: z.ZodType<T>, except: readonly string[] = []): T | undefined {
    const { node } = this.#find(path);
    const holder = { value: (node && plainOf(node, this.#empty, except)) ?? {} };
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
    return this.#find(path).line;
  }

  /** @throws PipelineFileError if there are many problems by now */
  report(path: Path, message: string, { isWarning = false } = {}): void {
    const field = path.map((part) => (typeof part === 'number' ? `[${part}]` : `.${String(part)}`)).join('');
    (isWarning ? this.warnings : this.problems).push({
      line: this.lineOf(path),
      field: field.replace(/^\./, ''),
      message,
    });
    if (this.problems.length >= problemsMax) this.throwProblems();
  }

  /** @throws PipelineFileError */
  throwProblems(): void {
    if (this.problems.length > 0) throw new PipelineFileError(this.problems);
  }

  #find(path: Path): { readonly node: YamlNode | undefined; readonly line: number } {
    let node: YamlNode | undefined = this.#root;
    let { line } = node;
    for (const part of path) {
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
function plainOf(node: YamlNode, empty: null | undefined, except: readonly string[] = []): unknown {
  if (node.kind === 'list') return node.items.map((item) => plainOf(item, empty));
  if (node.kind === 'map') {
    const entries = node.entries.map(({ key, value }) => [key, plainOf(value, empty)] as const);
    return Object.fromEntries(entries.filter(([key, value]) => value !== undefined && !except.includes(key)));
  }
  const { text } = node;
  if (text === 'true' || text === 'false') return text === 'true';
  return text !== null && Number.isFinite(Number(text)) && String(Number(text)) === text
    ? Number(text)
    : (text ?? empty);
}

/** `messageOf` leaves the known keys in the message of an issue about unknown ones. */
const knownKeys = ({ message }: z.core.$ZodIssue): string[] => message.split(' ').filter(Boolean);

function messageOf(issue: z.core.$ZodRawIssue): string | undefined {
  if (issue.code === 'unrecognized_keys') return Object.keys((issue.inst as z.ZodObject).shape).join(' ');
  if (issue.code === 'invalid_type') {
    const wanted = kinds[issue.expected] ?? issue.expected;
    return issue.input === undefined ? `this is missing. Add it, with ${wanted}` : `write ${wanted}`;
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
