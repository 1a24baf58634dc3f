// Runs templates. Loops and functions can make much from little, so all work for a line is counted against a limit.
import type { Branch, Command, Node, Operand, Pipeline, Place, Template } from './nodes.ts';
import { Time } from './time.ts';
import { methodOf } from './time-functions.ts';
import {
  type Context,
  entriesOf,
  Integer,
  isTrue,
  LabelMap,
  show,
  TemplateFailure,
  type TemplateFunction,
  typeOf,
  type Value,
} from './value.ts';

/** What a step of a loop or a call counts for, besides its texts. */
const stepWork = 16;
/** Functions that format numbers or times take microseconds. */
const callWork = 128;
const depthMax = 200;

const typeNames: Readonly<Record<string, string>> = {
  s: 'string',
  i: 'int',
  f: 'float64',
  t: 'time.Time',
  d: 'time.Duration',
};

/** The arguments of a function: operands, and the result of the previous command. */
interface Call {
  readonly command: Place;
  readonly operands: readonly Operand[];
  readonly piped: readonly Value[];
}

type Jump = 'break' | 'continue' | undefined;

/** Runs one template for many lines. */
export class TemplateRunner {
  readonly #context: Context;
  readonly #template: Template;
  #variables: { readonly name: string; value: Value }[] = [];
  #output = '';

  #depth = 0;
  /** The operand that was evaluated last. Go names it in some errors. */
  #last: Place | undefined;

  constructor(template: Template, context: Context) {
    this.#template = template;
    this.#context = context;
  }

  /**
   * Returns the text for the current line, or the failure. `data` is the value of the dot.
   * @throws QueryError if the template does too much work
   */
  run(data: Value = this.#context.labels): string | TemplateFailure {
    this.#variables = [{ name: '$', value: data }];
    this.#output = '';
    this.#depth = 0;
    try {
      this.#nodes(this.#template.nodes, data);
      return this.#output;
    } catch (error) {
      if (error instanceof TemplateFailure) return error;
      throw error;
    }
  }

  #fail({ at, source }: Place, reason: string): never {
    const { name } = this.#template;
    const lines = this.#template.source.slice(0, at).split('\n');
    throw new TemplateFailure(
      `template: ${name}:${lines.length}:${Buffer.byteLength(lines.at(-1)!)}: executing "${name}" at <${source}>: ${reason}`,
    );
  }

  #write(text: string): void {
    this.#context.spend(text.length);
    this.#output += text;
  }

  #nodes(nodes: readonly Node[], dot: Value): Jump {
    if (++this.#depth > depthMax) this.#context.check(Infinity);
    let jump: Jump;
    for (let i = 0; i < nodes.length && !jump; i++) jump = this.#node(nodes[i]!, dot);
    this.#depth--;
    return jump;
  }

  #node(node: Node, dot: Value): Jump {
    this.#context.spend(stepWork);
    switch (node.type) {
      case 'text':
        this.#write(node.text);
        return undefined;
      case 'action': {
        const value = this.#pipeline(node.pipeline, dot);
        if (node.pipeline.variables.length === 0) this.#write(value === undefined ? '<no value>' : show(value));
        return undefined;
      }
      case 'break':
      case 'continue':
        return node.type;
      case 'template': {
        const nodes =
          this.#template.definitions.get(node.name) ?? this.#fail(node, `template "${node.name}" not defined`);
        const value = node.pipeline && this.#pipeline(node.pipeline, dot);
        const outer = this.#variables;
        this.#variables = [{ name: '$', value }];
        this.#nodes(nodes, value);
        this.#variables = outer;
        return undefined;
      }
      default:
        return this.#branch(node, dot);
    }
  }

  #branch(node: Branch, dot: Value): Jump {
    const known = this.#variables.length;
    const value = this.#pipeline(node.pipeline, dot);
    let jump: Jump;
    if (node.type === 'range') jump = this.#range(node, value) ? undefined : this.#nodes(node.otherwise, dot);
    else
      jump = this.#isTrue(value)
        ? this.#nodes(node.body, node.type === 'with' ? value : dot)
        : this.#nodes(node.otherwise, dot);
    this.#variables.length = known;
    return jump;
  }

  /** The labels have to be listed to see whether there are any. */
  #isTrue(value: Value): boolean {
    if (value instanceof LabelMap) this.#context.spend(sizeOf(value));
    return isTrue(value);
  }

  /** Returns whether there was any element. */
  #range({ pipeline: { variables }, body }: Branch, value: Value): boolean {
    const items = itemsOf(value);
    if (!items && value !== undefined) this.#fail(this.#last!, `range can't iterate over ${show(value)}`);
    const { length = 0, at } = items ?? {};
    this.#context.spend(length * stepWork);
    const known = this.#variables.length;
    for (let place = 0; place < length; place++) {
      const [key, item] = at!(place);
      for (let i = 0; i < variables.length; i++)
        this.#variable(variables[i]!).value = i === variables.length - 1 ? item : key;
      const jump = this.#nodes(body, item);
      if (this.#variables.length > known) this.#variables.length = known;
      if (jump === 'break') break;
    }
    return length > 0;
  }

  #variable(name: string): { value: Value } {
    this.#context.spend(this.#variables.length);
    return (
      this.#variables.findLast((variable) => variable.name === name) ??
      this.#fail(this.#last!, `undefined variable: ${name}`)
    );
  }

  #pipeline({ commands, variables, assigns }: Pipeline, dot: Value): Value {
    let value: Value;
    for (let i = 0; i < commands.length; i++)
      value = this.#command(commands[i]!, dot, i === 0 ? [] : [value]) ?? undefined;
    for (const name of variables) {
      if (assigns) this.#variable(name).value = value;
      else this.#variables.push({ name, value });
    }
    return value;
  }

  #command(command: Command, dot: Value, piped: readonly Value[]): Value {
    const first = command.operands[0]!;
    if (first.type === 'constant' && first.value === null) this.#fail(first, 'nil is not a command');
    return this.#operand(first, dot, { command, operands: command.operands.slice(1), piped });
  }

  /** The arguments belong to the last field of the operand, or to its function if it has no fields. */
  #operand(operand: Operand, dot: Value, call: Call = { command: operand, operands: [], piped: [] }): Value {
    this.#last = operand;
    const { fields } = operand;
    const bare: Call =
      fields.length > 1 || (fields.length > 0 && operand.type === 'function')
        ? { command: operand, operands: [], piped: [] }
        : call;
    const hasArguments = call.operands.length + call.piped.length > 0;
    if (fields.length === 0 && operand.type !== 'function' && hasArguments)
      this.#fail(operand, `can't give argument to non-function ${operand.source}`);
    let value = dot;
    let isMember = false;
    if (operand.type === 'constant') value = operand.value;
    else if (operand.type === 'variable') value = this.#variable(operand.name).value;
    else if (operand.type === 'pipeline') value = this.#pipeline(operand.pipeline, dot);
    else if (operand.type === 'function')
      value = this.#call(operand.name, this.#template.functions.get(operand.name)!, operand, dot, bare);
    for (let i = 0; i < fields.length && value !== undefined; i++) {
      const name = fields[i]!;
      const own = i === fields.length - 1 ? call : bare;
      if (value instanceof LabelMap || value instanceof Map) {
        if (own === call && hasArguments) this.#fail(operand, `${name} is not a method but has arguments`);
        isMember = value instanceof Map;
        value = value.get(name) ?? null;
        continue;
      }
      if (value === null) this.#fail(this.#last, `nil pointer evaluating interface {}.${name}`);
      const method =
        methodOf(value, name) ??
        this.#fail(this.#last, `can't evaluate field ${name} in type ${isMember ? 'interface {}' : typeOf(value)}`);
      value = this.#call(name, method, operand, dot, own);
    }
    return value;
  }

  #call(
    name: string,
    { parameters, call }: TemplateFunction,
    place: Place,
    dot: Value,
    { command, operands, piped }: Call,
  ): Value {
    const isVariadic = parameters.endsWith('*');
    const fixed = parameters.length - (isVariadic ? 2 : 0);
    const count = operands.length + piped.length;
    if (isVariadic ? count < fixed : count !== fixed)
      this.#fail(
        place,
        `wrong number of args for ${name}: want ${isVariadic ? `at least ${fixed} got ${operands.length}` : `${fixed} got ${count}`}`,
      );
    this.#context.spend(callWork);
    const values: unknown[] = [];
    for (let i = 0; i < count; i++) {
      const operand = operands[i];
      const value = operand ? this.#operand(operand, dot) : piped[0];
      this.#context.spend(stepWork + sizeOf(value));
      if ((name === 'and' || name === 'or') && isTrue(value) === (name === 'or')) return value;
      const type = parameters[Math.min(i, fixed)]!;
      values.push(type === 'a' ? value : this.#convert(value, type, operand));
    }
    try {
      const result = call(this.#context, ...(values as never[]));
      this.#context.spend(sizeOf(result));
      return result;
    } catch (error) {
      if (error instanceof TemplateFailure) this.#fail(command, `error calling ${name}: ${error.message}`);
      throw error;
    }
  }

  /** A constant takes the type of its parameter if it can. Other values must have that type already. */
  #convert(value: Value, type: string, operand: Operand | undefined): unknown {
    const wanted = typeNames[type]!;
    if (typeOf(value) === wanted) return type === 'i' ? Number((value as Integer).value) : value;
    if (operand?.type !== 'constant' || value instanceof Time)
      this.#fail(
        this.#last!,
        value === undefined
          ? `invalid value; expected ${wanted}`
          : `wrong type for value; expected ${wanted}; got ${value === null ? 'interface {}' : typeOf(value)}`,
      );
    const number = value instanceof Integer ? Number(value.value) : value;
    if (type === 'f' && typeof number === 'number') return number;
    if (type === 'i' && Number.isInteger(number)) return number;
    if (type === 'd' && Number.isInteger(number)) return new Integer(number as number, 'time.Duration');
    if (type === 't') this.#fail(operand, `can't handle ${operand.source} for arg of type time.Time`);
    return this.#fail(
      operand,
      `expected ${type === 's' ? 'string' : type === 'f' ? 'float' : 'integer'}; found ${operand.source}`,
    );
  }
}

/** The keys and elements of a loop. Those of a number are made one at a time. Undefined if the value has none. */
function itemsOf(
  value: Value,
): { readonly length: number; readonly at: (place: number) => [Value, Value] } | undefined {
  if (value instanceof Integer) {
    const at = (place: number): [Value, Value] => {
      const item = new Integer(place, value.type);
      return [value.type === 'int' ? item : new Integer(place), item];
    };
    return { length: Math.max(0, Number(value.value)), at };
  }
  if (Array.isArray(value)) return { length: value.length, at: (place) => [new Integer(place), value[place]] };
  const entries = entriesOf(value);
  return entries && { length: entries.length, at: (place) => entries[place]! };
}

/** About the length of a value's text. */
function sizeOf(value: Value): number {
  if (typeof value === 'string') return value.length;
  if (typeof value !== 'object' || value === null || value instanceof Integer || value instanceof Time) return 0;
  let size = 0;
  for (const [key, item] of (value instanceof LabelMap ? value.all() : value).entries())
    size += 1 + sizeOf(key) + sizeOf(item);
  return size;
}
