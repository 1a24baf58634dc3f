// Compiles regular expressions with re2js. Grafana writes a variable as a list of up to thousands of values, which
// would take seconds to compile. So each long list becomes an empty named group, and the small remaining program runs
// in Thompson's NFA simulation (https://swtch.com/~rsc/regexp/regexp1.html), which looks the list up at that group.
import { Cache } from '@signaldb/runtime/cache';
import { RE2JS, RE2JSSyntaxException } from 're2js';
import { ArgumentError } from '../errors/index.ts';
import { type Spend, scan } from './scan.ts';
import { ValueList } from './value-list.ts';

/** An instruction of re2js, which are those of Go's `regexp/syntax`. */
interface Instruction {
  readonly op: number;
  readonly out: number;
  readonly arg: number;
  matchRune(codePoint: number): boolean;
}
const op = { alt: 1, altMatch: 2, capture: 3, emptyWidth: 4, fail: 5, match: 6, nop: 7 };
const assertion = { lineStart: 1, lineEnd: 2, textStart: 4, textEnd: 8, wordBoundary: 16, noWordBoundary: 32 };

function assertionsAt(text: string, at: number): number {
  const [before = '', after = ''] = [text[at - 1], text[at]];
  let holding = /\w/.test(before) === /\w/.test(after) ? assertion.noWordBoundary : assertion.wordBoundary;
  if (before === '') holding |= assertion.textStart;
  if (after === '') holding |= assertion.textEnd;
  if (before === '' || before === '\n') holding |= assertion.lineStart;
  if (after === '' || after === '\n') holding |= assertion.lineEnd;
  return holding;
}

function compileRe2(source: string, dotAll: boolean): RE2JS {
  try {
    return RE2JS.compile(source, dotAll ? RE2JS.DOTALL : 0);
  } catch (error) {
    if (!(error instanceof RE2JSSyntaxException)) throw error;
    throw Object.assign(new ArgumentError(`invalid regular expression: ${error.error}`), { cause: error });
  }
}

const matchesNothing = String.raw`[^\s\S]`;
const variantsMax = 256;

export interface ProgramOptions {
  /** Whether `.` matches a line break. */
  readonly dotAll?: boolean | undefined;
  readonly spend?: Spend | undefined;
}

export class Program {
  /** The expression with an empty group in place of each list. */
  readonly skeleton: RE2JS;
  readonly #source: string;
  readonly #dotAll: boolean;
  readonly #lists: readonly ValueList[];
  /** The number of the list that a capture instruction with this argument stands for. */
  readonly #listOfCapture: ReadonlyMap<number, number>;
  readonly #variants = new Cache<RE2JS>({ entriesMax: variantsMax });

  /** @throws ArgumentError if the expression is invalid or too large */
  constructor(source: string, { dotAll = false, spend }: ProgramOptions, listLengthMin?: number) {
    this.#source = source;
    this.#dotAll = dotAll;
    this.#lists = scan(source, dotAll, spend, listLengthMin).map((span) => new ValueList(span));
    this.skeleton = compileRe2(
      this.#replaceLists((_, i) => `(?P<__list${i}>)`),
      dotAll,
    );
    const groups = this.skeleton.namedGroups();
    this.#listOfCapture = new Map(this.#lists.map((_, i) => [2 * groups[`__list${i}`]!, i]));
  }

  /** Whether the expression matches the whole text. */
  matches(text: string): boolean {
    return this.#lists.length === 0 ? this.skeleton.matches(text) : this.#simulate(text, true);
  }

  /** Whether the expression matches a part of the text. */
  test(text: string): boolean {
    if (this.#lists.length === 0) return this.skeleton.test(text);
    const hasValue = this.#lists.some((list) => list.indexesIn(text, 1).size > 0);
    return hasValue ? this.#simulate(text, false) : this.variantFor('').test(text);
  }

  /** The expression with only those values that occur in a text. It has the same matches and groups there. */
  variantFor(text: string): RE2JS {
    if (this.#lists.length === 0) return this.skeleton;
    const source = this.#replaceLists((list) => {
      const indexes = [...list.indexesIn(text)].sort((a, b) => a - b);
      return indexes.length === 0 ? matchesNothing : indexes.map((index) => list.span.values[index]).join('|');
    });
    return this.#variants.memo(source, () => {
      scan(source, this.#dotAll, undefined, Infinity);
      return compileRe2(source, this.#dotAll);
    });
  }

  #replaceLists(replacement: (list: ValueList, index: number) => string): string {
    let [result, end] = ['', 0];
    for (const [index, list] of this.#lists.entries()) {
      result += this.#source.slice(end, list.span.start) + replacement(list, index);
      end = list.span.end;
    }
    return result + this.#source.slice(end);
  }

  #simulate(text: string, isWhole: boolean): boolean {
    const { inst: program, start } = this.skeleton.re2().prog as { inst: Instruction[]; start: number };
    const prepared = this.#lists.map((list) => list.prepare(text));
    /** The instructions at which threads continue, by offset. A list lets a thread skip several characters. */
    const threads = new Map<number, number[]>([[0, [start]]]);
    const continueAt = (at: number, next: number) => threads.get(at)?.push(next) ?? threads.set(at, [next]);
    const visitedAt = new Int32Array(program.length).fill(-1);
    for (let at = 0, width = 1; at <= text.length && (threads.size > 0 || !isWhole); at += width) {
      const character = text.codePointAt(at);
      width = character! > 0xffff ? 2 : 1;
      if (!isWhole) continueAt(at, start);
      const stack = threads.get(at);
      for (let next = stack?.pop(); next !== undefined; next = stack!.pop()) {
        if (visitedAt[next] === at) continue;
        visitedAt[next] = at;
        const instruction = program[next]!;
        const { op: kind, out, arg } = instruction;
        const list = kind === op.capture ? this.#listOfCapture.get(arg) : undefined;
        if (list !== undefined) this.#lists[list]!.forEachAt(prepared[list]!, at, (end) => continueAt(end, out));
        else if (kind === op.alt || kind === op.altMatch) stack!.push(out, arg);
        else if (kind === op.capture || kind === op.nop) stack!.push(out);
        else if (kind === op.emptyWidth) {
          if ((arg & ~assertionsAt(text, at)) === 0) stack!.push(out);
        } else if (kind === op.match) {
          if (!isWhole || at === text.length) return true;
        } else if (kind !== op.fail && character !== undefined && instruction.matchRune(character))
          continueAt(at + width, out);
      }
      threads.delete(at);
    }
    return false;
  }
}
