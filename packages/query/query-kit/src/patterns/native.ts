// Translates simple expressions for the runtime's own engine, which is ten times as fast as re2js. It backtracks, so it
// gets only expressions whose time is at most quadratic in the length of a text, and then only short texts. Both engines
// prefer the same match, and their classes agree on all but a few characters.

/** A character or a class with its repetition, or anything else that the syntax has. */
interface Token {
  readonly kind: 'atom' | '(' | ')' | '|' | '^' | '$' | '\\b';
  /** In JavaScript's syntax. */
  readonly source: string;
  readonly repeat: string;
}

const space = String.raw`\t\n\f\r `;
const escaped = String.raw`\\[!-/:-@[-\x60{-~ tnr]`;
const member = String.raw`(?:${escaped}|[^\\[\]-])`;
const atom = String.raw`\[(?!\^\])\^?-?(?:\\[dws]|${member}(?:-${member})?)+-?\]|\\[dwsDWS]|${escaped}|[^\\[\](){}|^$*+?]`;
const token = new RegExp(
  String.raw`(${atom})((?:[*+?]|\{(?:0|[1-9]\d?)(?:,(?:[1-9]\d?)?)?\})\??)?|(\))(\?)?|\((?:\?:|\?P?<\w+>)?|[|^$]|\\b`,
  'gy',
);

/** Alternatives times tokens: the steps that one attempt may take besides those of its repetitions. */
const stepsMax = 4096;
const quadraticLengthMax = 1024;
/** For RE2, a surrogate pair is one character, and the long s and the Kelvin sign are cases of `s` and `k`. */
const readDifferently = /[\u017f\u212a\ud800-\udfff]/;

function sourceOfAtom(text: string): string {
  if (text === '.') return '[^\\n]';
  // JavaScript's `\s` also has the vertical tab.
  if (text === '\\s' || text === '\\S') return `[${text === '\\S' ? '^' : ''}${space}]`;
  // A hyphen at the end must not make a range with the space.
  return text.replace(/\\.|-(?=\]$)/g, (part) => (part === '\\s' ? space : part === '-' ? '\\-' : part));
}

function tokensOf(source: string): Token[] | undefined {
  const matches = [...source.matchAll(token)];
  if (matches.reduce((length, [text]) => length + text.length, 0) < source.length) return undefined;
  return matches.map(([text, atom, repeat = '', close, optional = '']): Token => {
    if (atom) return { kind: 'atom', source: sourceOfAtom(atom), repeat };
    if (close) return { kind: ')', source: close, repeat: optional };
    if (text[0] === '(') return { kind: '(', source: text === '(?:' ? text : '(', repeat: '' };
    return { kind: text as Token['kind'], source: text, repeat: '' };
  });
}

/** The position of the parenthesis that closes the group around a token, and the number of `|` on the way. */
function restOfGroup(tokens: readonly Token[], from: number): { end: number; bars: number } {
  let [end, bars] = [from, 0];
  for (; end < tokens.length && tokens[end]!.kind !== ')'; end++) {
    if (tokens[end]!.kind === '|') bars++;
    else if (tokens[end]!.kind === '(') end = restOfGroup(tokens, end + 1).end;
  }
  return { end, bars };
}

const isRequired = ({ kind, repeat }: Token): boolean => kind === 'atom' && !/^(?:[*?]|\{0)/.test(repeat);
const ascii = Array.from({ length: 128 }, (_, code) => String.fromCharCode(code));

/** Whether a character matches both atoms. Two that match the same one beyond ASCII also match the same control character. */
function overlap(a: Token, b: Token, flags: string): boolean {
  const [own, other] = [new RegExp(a.source, flags), new RegExp(b.source, flags)];
  return ascii.some((character) => own.test(character) && other.test(character));
}

/** How many lengths of a repetition can lead any further: `first` ends the match, and with `one` the others fail at once. */
function choicesOf(tokens: readonly Token[], at: number, flags: string): 'first' | 'one' | 'many' {
  for (let i = at + 1; i < tokens.length; i++) {
    const next = tokens[i]!;
    if (next.kind === '|') i = restOfGroup(tokens, i).end;
    else if (next.kind === '(') {
      const { end, bars } = restOfGroup(tokens, i + 1);
      if (bars > 0 || tokens[end]!.repeat !== '') return 'many';
    } else if (next.kind === '$') return 'one';
    else if (next.kind !== ')') {
      return !isRequired(next) || overlap(tokens[at]!, next, flags) ? 'many' : 'one';
    }
  }
  return 'first';
}

/** Whether a repetition can't begin within a run of its characters, as `\d+` in ` \d+`. */
function beginsRun(tokens: readonly Token[], at: number, flags: string): boolean {
  const previous = tokens.slice(0, at).findLast(({ kind }) => kind !== '(');
  return previous !== undefined && isRequired(previous) && !overlap(tokens[at]!, previous, flags);
}

/**
 * The power of a text's length n that bounds the time of a search. At most n^`degree` attempts reach a token, and a
 * repetition with one choice reads up to n characters for each. But if the attempts are spread, which means that at most
 * n^(`degree` - 1) reach the same position, and each begins a run, then they read no character more often than that.
 */
function degreeOf(tokens: readonly Token[], flags: string): number {
  let paths = restOfGroup(tokens, 0).bars + 1;
  let degree = tokens[0]?.kind === '^' && paths === 1 ? 0 : 1;
  let isSpread = degree === 1;
  let scanDegree = 0;
  for (const [i, { kind, repeat }] of tokens.entries()) {
    if (kind === '(') {
      const { end, bars } = restOfGroup(tokens, i + 1);
      const isOptional = tokens[end]!.repeat !== '';
      // The engines differ if an optional group matches nothing.
      if (isOptional && (bars > 0 || !isRequired(tokens[i + 1]!))) return Infinity;
      paths *= bars + (isOptional ? 2 : 1);
    } else if (kind === 'atom' && repeat[0] === '?') paths *= 2;
    else if (kind === 'atom' && repeat !== '') {
      const choices = /^\{\d+\}/.test(repeat) ? 'first' : choicesOf(tokens, i, flags);
      if (choices === 'many') [degree, isSpread] = [degree + 1, true];
      else if (choices === 'one' && !(isSpread && beginsRun(tokens, i, flags)))
        [scanDegree, isSpread] = [degree + 1, false];
    }
  }
  return paths * tokens.length > stepsMax ? Infinity : Math.max(degree, scanDegree);
}

export interface NativePattern {
  readonly regexp: RegExp;
  /** The length of the longest text that suits it. */
  readonly lengthMax: number;
  /** Whether `regexp` has the same matches in a text as RE2, in a bounded time. */
  suits(text: string): boolean;
}

/** @param source is valid in RE2's syntax, and `.` in it matches no line break */
export function nativePattern(source: string): NativePattern | undefined {
  const flags = source.startsWith('(?i)') ? 'i' : '';
  if (source.length > quadraticLengthMax || /[^ -~]/.test(source)) return undefined;
  const tokens = tokensOf(flags ? source.slice('(?i)'.length) : source);
  const degree = tokens ? degreeOf(tokens, flags) : Infinity;
  if (degree > 2) return undefined;
  const lengthMax = degree === 2 ? quadraticLengthMax : Infinity;
  return {
    regexp: new RegExp(tokens!.map(({ source, repeat }) => source + repeat).join(''), flags),
    lengthMax,
    suits: (text) => text.length <= lengthMax && !readDifferently.test(text),
  };
}
