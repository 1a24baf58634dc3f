// Parses templates in Go's syntax (https://pkg.go.dev/text/template).
import { ArgumentError } from '@signaldb/query-kit/errors';
import { unquote } from '../values/quote.ts';
import { parseNumber } from '../values/units.ts';
import { templateFunctions } from './functions.ts';
import type { Branch, Command, Node, Operand, Pipeline, Template } from './nodes.ts';
import { parseInteger } from './number-functions.ts';
import { Integer, type Value } from './value.ts';

const depthMax = 100;
const argumentsMax = 1000;

const syntax = {
  space: /[ \t\r\n]*/y,
  open: /\{\{(?:-[ \t\r\n])?/y,
  close: /[ \t\r\n]+-\}\}[ \t\r\n]*|[ \t\r\n]*\}\}/y,
  comment: /\/\*.*?\*\//sy,
  word: /[\p{L}_][\p{L}\p{Nd}_]*/uy,
  variable: /\$[\p{L}\p{Nd}_]*/uy,
  declaration: /(\$[\p{L}\p{Nd}_]*)\s*(?:,\s*(\$[\p{L}\p{Nd}_]*)\s*)?(:?=)/uy,
  field: /\.([\p{L}_][\p{L}\p{Nd}_]*)/uy,
  number: /[-+]?\.?\d(?:[eEpP][-+]|[\w.])*/y,
  string: /"(?:\\.|[^"\\\n])*"|`[^`]*`|'(?:\\.|[^'\\\n])*'/y,
};

const constants = new Map<string, Value>([
  ['true', true],
  ['false', false],
  ['nil', null],
]);

class TemplateParser {
  readonly #name: string;
  readonly #source: string;
  readonly #functions: Template['functions'];
  readonly #definitions = new Map<string, readonly Node[]>();
  #labels: Set<string> | undefined = new Set();
  #readsLine = false;
  #variables = ['$'];
  #at = 0;
  #depth = 0;
  #loops = 0;

  constructor(name: string, source: string, functions: Template['functions']) {
    this.#name = name;
    this.#functions = functions;
    this.#source = source;
  }

  parse(): Template {
    const { nodes, end } = this.#list();
    if (end) this.#fail(`unexpected {{${end}}}`);
    return {
      name: this.#name,
      source: this.#source,
      nodes,
      definitions: this.#definitions,
      functions: this.#functions,
      labels: this.#labels,
      readsLine: this.#readsLine,
    };
  }

  #fail(reason: string): never {
    throw new ArgumentError(
      `invalid template: ${this.#name}:${this.#source.slice(0, this.#at).split('\n').length}: ${reason}`,
    );
  }

  #take(pattern: RegExp): RegExpExecArray | undefined {
    pattern.lastIndex = this.#at;
    const match = pattern.exec(this.#source) ?? undefined;
    if (match) this.#at = pattern.lastIndex;
    return match;
  }

  #takeSign(sign: string): boolean {
    const isNext = this.#source[this.#at] === sign;
    if (isNext) this.#at++;
    return isNext;
  }

  #takeKeyword(...keywords: string[]): string | undefined {
    const at = this.#at;
    this.#take(syntax.space);
    const word = this.#take(syntax.word)?.[0];
    if (word !== undefined && keywords.includes(word)) return word;
    this.#at = at;
    return undefined;
  }

  #isAtClose(): boolean {
    syntax.close.lastIndex = this.#at;
    return syntax.close.test(this.#source);
  }

  #unexpected(): never {
    this.#take(syntax.space);
    return this.#fail(
      this.#at < this.#source.length ? `unexpected "${this.#source[this.#at]}" in action` : 'unclosed action',
    );
  }

  #close(): void {
    if (!this.#take(syntax.close)) this.#unexpected();
  }

  #nested<T>(parse: () => T): T {
    if (++this.#depth > depthMax) this.#fail(`it is nested more than ${depthMax} levels deep`);
    const result = parse();
    this.#depth--;
    return result;
  }

  /** Parses up to the end of the text, or up to and including the word `else` or `end`. */
  #list(): { nodes: Node[]; end: string | undefined } {
    const nodes: Node[] = [];
    for (;;) {
      const start = this.#at;
      const open = this.#source.indexOf('{{', start);
      let end = open < 0 ? this.#source.length : open;
      this.#at = end;
      if (this.#take(syntax.open)?.[0].includes('-'))
        while (end > start && ' \t\r\n'.includes(this.#source[end - 1]!)) end--;
      if (end > start) nodes.push({ type: 'text', text: this.#source.slice(start, end) });
      const keyword = open < 0 ? undefined : this.#takeKeyword('else', 'end');
      if (open < 0 || keyword) return { nodes, end: keyword };
      if (this.#take(syntax.comment)) this.#close();
      else nodes.push(...this.#nested(() => this.#action()));
    }
  }

  #listToEnd(): Node[] {
    const { nodes, end } = this.#list();
    if (end !== 'end') this.#fail(end ? 'expected end; found {{else}}' : 'unexpected EOF');
    this.#close();
    return nodes;
  }

  #action(): Node[] {
    const keyword = this.#takeKeyword('if', 'with', 'range', 'break', 'continue', 'define', 'template', 'block');
    if (keyword === 'if' || keyword === 'with' || keyword === 'range') return [this.#branch(keyword)];
    if (keyword === 'define' || keyword === 'template' || keyword === 'block') return this.#named(keyword);
    if (keyword && this.#loops === 0) this.#fail(`{{${keyword}}} outside {{range}}`);
    const node: Node =
      keyword === 'break' || keyword === 'continue'
        ? { type: keyword }
        : { type: 'action', pipeline: this.#pipeline('command') };
    this.#close();
    return [node];
  }

  #branch(type: Branch['type']): Branch {
    const known = this.#variables.length;
    const pipeline = this.#pipeline(type);
    this.#close();
    if (type === 'range') this.#loops++;
    const { nodes: body, end } = this.#list();
    if (type === 'range') this.#loops--;
    if (!end) this.#fail('unexpected EOF');
    const isChained = end === 'else' && type !== 'range' && this.#takeKeyword(type) !== undefined;
    if (!isChained) this.#close();
    const otherwise = isChained ? [this.#nested(() => this.#branch(type))] : end === 'else' ? this.#listToEnd() : [];
    this.#variables.length = known;
    return { type, pipeline, body, otherwise };
  }

  #named(keyword: 'define' | 'template' | 'block'): Node[] {
    this.#take(syntax.space);
    const at = this.#at;
    const name = unquote(this.#take(syntax.string)?.[0] ?? this.#unexpected()) ?? this.#fail('invalid syntax');
    const pipeline = keyword === 'define' || this.#isAtClose() ? undefined : this.#pipeline(keyword);
    const source = `{{template ${this.#source.slice(at, this.#at)}}}`;
    this.#close();
    if (keyword !== 'template') {
      const outer = [this.#variables, this.#loops] as const;
      [this.#variables, this.#loops] = [['$'], 0];
      this.#definitions.set(name, this.#listToEnd());
      [this.#variables, this.#loops] = outer;
    }
    return keyword === 'define' ? [] : [{ type: 'template', name, pipeline, at, source }];
  }

  #pipeline(context: string): Pipeline {
    this.#take(syntax.space);
    const [, first, second, sign] = this.#take(syntax.declaration) ?? [];
    if (second && context !== 'range') this.#fail(`too many declarations in ${context}`);
    const variables = [first, second].filter((name) => name !== undefined);
    const commands: Command[] = [];
    do {
      const command = this.#command();
      if (!command) break;
      const [{ type, fields }] = command.operands as [Operand];
      if (commands.length > 0 && (type === 'constant' || (type === 'dot' && fields.length === 0)))
        this.#fail(`non executable command in pipeline stage ${commands.length + 1}`);
      commands.push(command);
    } while (this.#takeSign('|'));
    if (commands.length === 0) this.#fail(`missing value for ${context}`);
    if (this.#variables.push(...variables) > argumentsMax) this.#fail(`it has more than ${argumentsMax} variables`);
    return { variables, assigns: sign === '=', commands };
  }

  #command(): Command | undefined {
    const operands: Operand[] = [];
    while (!this.#isAtClose()) {
      const isSeparated = this.#take(syntax.space)![0] !== '' || operands.length === 0;
      if ('|)'.includes(this.#source[this.#at] ?? '|')) break;
      if (!isSeparated) this.#unexpected();
      if (operands.push(this.#operand()) > argumentsMax)
        this.#fail(`a function has more than ${argumentsMax} arguments`);
    }
    return operands[0] && { operands, at: operands[0].at, source: operands.map(({ source }) => source).join(' ') };
  }

  #operand(): Operand {
    const start = this.#at;
    const term = this.#term();
    const fields: string[] = [];
    const places: number[] = [];
    for (let field = this.#take(syntax.field); field; field = this.#take(syntax.field)) {
      fields.push(field[1]!);
      places.push(field.index);
    }
    if (term.type === 'constant' && fields.length > 0) this.#fail('unexpected . after term');
    if (term.type === 'dot' && fields.length === 0) this.#at++;
    if (term.type === 'dot' || (term.type === 'variable' && term.name === '$')) {
      if (fields.length > 0) this.#labels?.add(fields[0]!);
      else this.#labels = undefined;
    }
    // Go reports a chain of fields at its second element.
    const at = places[term.type === 'dot' ? 1 : 0] ?? start;
    return { ...term, fields, at, source: this.#source.slice(start, this.#at) };
  }

  #term() {
    const literal = this.#take(syntax.string)?.[0] ?? this.#take(syntax.number)?.[0];
    if (literal !== undefined) return { type: 'constant', value: this.#constant(literal) } as const;
    if (this.#source[this.#at] === '.') return { type: 'dot' } as const;
    if (this.#takeSign('(')) {
      const pipeline = this.#nested(() => this.#pipeline('parenthesized pipeline'));
      if (!this.#takeSign(')')) this.#fail('unclosed left paren');
      return { type: 'pipeline', pipeline } as const;
    }
    const name = this.#take(syntax.variable)?.[0] ?? this.#take(syntax.word)?.[0] ?? this.#unexpected();
    if (constants.has(name)) return { type: 'constant', value: constants.get(name) } as const;
    if (name[0] === '$')
      return this.#variables.includes(name)
        ? ({ type: 'variable', name } as const)
        : this.#fail(`undefined variable "${name}"`);
    if (!this.#functions.has(name)) this.#fail(`function "${name}" not defined`);
    this.#readsLine ||= name === '__line__' || name === '__timestamp__';
    return { type: 'function', name } as const;
  }

  #constant(literal: string): Value {
    if (!'"`\''.includes(literal[0]!)) {
      const integer = parseInteger(literal);
      if (integer !== undefined) return new Integer(integer);
      return (
        (/[.eEpP]/.test(literal) ? parseNumber(literal) : undefined) ??
        this.#fail(`illegal number syntax: "${literal}"`)
      );
    }
    const text = unquote(literal) ?? this.#fail(`invalid syntax in ${literal}`);
    if (literal[0] !== "'") return text;
    return [...text].length === 1
      ? new Integer(text.codePointAt(0)!)
      : this.#fail(`malformed character constant: ${literal}`);
  }
}

/**
 * Parses a template. `name` begins the messages of its errors. The functions are LogQL's by default.
 * @throws ArgumentError if it is invalid
 */
export const parseTemplate = (name: string, source: string, functions = templateFunctions): Template =>
  new TemplateParser(name, source, functions).parse();
