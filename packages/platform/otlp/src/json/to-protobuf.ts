import { WireWriter } from '../wire/writer.ts';
import { shown } from './json-scalars.ts';
import type { FieldSpec, MessageSpec } from './messages.ts';
import { parseJson } from './parse-json.ts';
import { arrayOf, fail, type ScalarField, writeScalars } from './write-scalars.ts';

/**
 * Messages are nested more deeply only in attributes with values in values. Then `writeNested` goes on, which needs no
 * stack.
 */
const recursionMax = 32;

/** A member of a JSON object. */
export type Member = [name: string, value: unknown];

/** Gives the members of a message the names that OTLP has for them. */
export type Rename = (spec: MessageSpec, members: Member[], path: string) => Member[];

const unchanged: Rename = (_spec, members) => members;

/** Where messages are written to, and how their members are read. */
interface Target {
  readonly out: WireWriter;
  readonly rename: Rename;
}

/**
 * Converts an OTLP message from JSON to protobuf. Unknown members are ignored, and members that are null count as
 * absent. Errors name the path of the invalid member. Values may be nested to any depth, as in protobuf.
 */
export function toProtobuf(spec: MessageSpec, body: Uint8Array): Uint8Array {
  const json = parseJson(body);
  const out = new WireWriter();
  writeJson(out, spec, json);
  return out.finish();
}

/** Writes a parsed JSON value. */
export function writeJson(out: WireWriter, spec: MessageSpec, json: unknown, rename = unchanged): void {
  writeMessage({ out, rename }, spec, json, '', 0);
}

function writeMessage(target: Target, spec: MessageSpec, json: unknown, path: string, depth: number): void {
  if (depth > recursionMax) {
    writeNested(target, spec, json, path);
    return;
  }
  for (const [name, value] of target.rename(spec, membersOf(json, path), path)) {
    const field = spec.byName.get(name);
    if (!field || value === null) continue;
    const at = path === '' ? name : `${path}.${name}`;
    if (isScalar(field)) writeScalars(target.out, field, value, at);
    else if (!field.repeated) writeField(target, field, value, at, depth);
    else
      arrayOf(value, at).forEach((item, i) => {
        writeField(target, field, item, `${at}[${i}]`, depth);
      });
  }
}

function writeField(target: Target, { number, type }: FieldSpec, json: unknown, path: string, depth: number): void {
  const start = target.out.open(number);
  writeMessage(target, type as MessageSpec, json, path, depth + 1);
  target.out.close(start);
}

const isScalar = (field: FieldSpec): field is ScalarField => typeof field.type === 'string';

function membersOf(json: unknown, path: string): Member[] {
  if (typeof json !== 'object' || json === null || Array.isArray(json)) fail(path, `${shown(json)} is not an object`);
  return Object.entries(json);
}

/** A message of which a part is written. */
interface OpenMessage {
  /** The members that aren't written yet. */
  readonly members: [field: FieldSpec, value: unknown][];
  /** How many messages of the last member aren't written yet. Undefined if none of them is written. */
  left?: number | undefined;
  /** The field that the message is in. Undefined for the outermost one. */
  readonly field?: FieldSpec;
  /** How many bytes follow the message. */
  readonly end: number;
}

/**
 * Writes a message from its end to its beginning. So the length of each nested message is known when it is needed, and no
 * bytes are moved to make room for it. Errors name the path at which this began.
 */
function writeNested({ out, rename }: Target, spec: MessageSpec, json: unknown, path: string): void {
  const written = new BackwardBytes();
  const piece = new WireWriter();
  const prepend = () => {
    written.prepend(piece.written);
    piece.clear();
  };
  const begin = (of: MessageSpec, value: unknown, field?: FieldSpec): OpenMessage => {
    const members = rename(of, membersOf(value, path), path).flatMap(([name, member]): OpenMessage['members'] => {
      const known = of.byName.get(name);
      return known && member !== null ? [[known, member]] : [];
    });
    return { members, end: written.length, ...(field && { field }) };
  };
  const open = [begin(spec, json)];
  for (let message = open.at(-1); message; message = open.at(-1)) {
    const [field, value] = message.members.at(-1) ?? [];
    if (!field) {
      open.pop();
      if (!message.field) continue;
      piece.tag(message.field.number, 2);
      piece.varint32(written.length - message.end);
      prepend();
    } else if (isScalar(field)) {
      message.members.pop();
      writeScalars(piece, field, value, path);
      prepend();
    } else {
      const items = field.repeated ? arrayOf(value, path) : [value];
      message.left ??= items.length;
      if (message.left > 0) {
        open.push(begin(field.type as MessageSpec, items[--message.left], field));
      } else {
        message.members.pop();
        message.left = undefined;
      }
    }
  }
  out.raw(written.bytes);
}

/** Bytes that are written from the last one to the first one. */
class BackwardBytes {
  #buffer = new Uint8Array(256);
  length = 0;

  get bytes(): Uint8Array {
    return this.#buffer.subarray(this.#buffer.length - this.length);
  }

  prepend(bytes: Uint8Array): void {
    const needed = this.length + bytes.length;
    if (needed > this.#buffer.length) {
      const next = new Uint8Array(Math.max(needed, 2 * this.#buffer.length));
      next.set(this.bytes, next.length - this.length);
      this.#buffer = next;
    }
    this.length = needed;
    this.#buffer.set(bytes, this.#buffer.length - needed);
  }
}
