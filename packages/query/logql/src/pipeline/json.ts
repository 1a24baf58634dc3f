// The parsers `json` and `unpack`.
import type { Extraction } from '../ast.ts';
import type { JsonPath } from '../values/json-path.ts';
import { JsonReader, jsonFaults, unescapeJson } from './json-reader.ts';
import type { Key, Label, Line, Step } from './line.ts';

const jsonError = 'JSONParserErr';
/** Each level reads its bytes once more, so objects that are nested deeper are skipped. */
const depthMax = 32;

/** The current value as a label has it. A string with an invalid escape is empty. */
function labelValue(line: Line, { type, start, end, hasEscapes }: JsonReader): string {
  if (type === 'null') return '';
  const text = line.slice(start, end);
  const value = hasEscapes ? (unescapeJson(text) ?? '') : text;
  return type === 'string' && value.includes('\ufffd') ? value.replaceAll('\ufffd', ' ') : value;
}

const keyOf = (line: Line, reader: JsonReader, parent?: Key): Key =>
  reader.keyHasEscapes ? line.key(parent, reader.key()!) : line.keyAt(parent, reader.keyStart, reader.keyEnd);

/** `| json`. `onField` is told the keys that lead to each label. */
export function jsonStep(line: Line, onField?: (label: Label, path: string[]) => void): Step {
  const readers: JsonReader[] = [];
  const walk = (start: number, end: number, parent: Key | undefined, depth: number): string | undefined => {
    readers[depth] ??= new JsonReader();
    const reader = readers[depth].open(line.bytes, start, end);
    while (line.missing > 0 && reader.nextMember()) {
      const { type } = reader;
      if (type === 'null' || type === 'array') continue;
      if (type !== 'object' && !reader.keyHasEscapes && !line.mayWant(depth > 0, reader.keyStart, reader.keyEnd))
        continue;
      const key = keyOf(line, reader, parent);
      if (type === 'object') {
        const fault = key.isPrefix && depth < depthMax ? walk(reader.start, reader.end, key, depth + 1) : undefined;
        if (fault) return fault;
        continue;
      }
      const target = key.label && line.target(key.label);
      if (!target) continue;
      line.set(target, labelValue(line, reader));
      onField?.(
        target,
        readers.slice(0, depth + 1).map((outer) => outer.key()!),
      );
    }
    return reader.fault;
  };
  return () => {
    const fault = walk(line.start, line.end, undefined, 0);
    if (fault) line.failParser(jsonError, fault);
    return true;
  };
}

/** Moves the reader to a member of its object. Returns whether there is one, even with a faulty value. */
function findMember(line: Line, reader: JsonReader, name: string, key: Buffer): boolean {
  while (!reader.fault && (reader.nextMember() || reader.isValueFaulty))
    if (reader.keyHasEscapes ? reader.key() === name : line.has(key, reader.keyStart, reader.keyEnd)) return true;
  return false;
}

/** Moves the reader to the value at a path. Returns whether there is one. The objects around it may be cut short. */
function findPath(line: Line, reader: JsonReader, path: JsonPath, keys: readonly Buffer[]): boolean {
  for (let i = 0; i < path.length; i++) {
    const step = path[i]!;
    if (i > 0 && reader.type !== 'object' && reader.type !== 'array') return false;
    reader.open(line.bytes, i === 0 ? line.start : reader.start, line.end);
    if (typeof step === 'string') {
      if (!findMember(line, reader, step, keys[i]!)) return false;
    } else for (let element = 0; element <= step; element++) if (!reader.nextElement()) return false;
  }
  return true;
}

/** `| json a="b.c"`. It replaces parsed labels. A path that the line lacks gives an empty label. */
export function jsonPathsStep(line: Line, extractions: readonly Extraction[]): Step {
  const reader = new JsonReader();
  const fields = extractions.map(({ name, path }) => ({
    label: line.pin(name),
    path,
    keys: path.map((step) => Buffer.from(String(step))),
  }));
  // If several paths have one label, the value that is last in the line counts.
  const starts = new Set(fields.map(({ label }) => label)).size < fields.length ? new Map<Label, number>() : undefined;
  return () => {
    if (line.start === line.end) return true;
    if (!'{["'.includes(String.fromCharCode(line.bytes[line.start]!))) {
      line.failParser(jsonError, '');
      return true;
    }
    starts?.clear();
    for (const { label, path, keys } of fields) {
      const isFound = findPath(line, reader, path, keys);
      if (isFound && reader.start < (starts?.get(label) ?? 0)) continue;
      if (isFound) starts?.set(label, reader.start);
      if (isFound && reader.fault) line.failParser(jsonError, reader.fault);
      if (isFound && !reader.fault) line.set(line.renamed(label), labelValue(line, reader));
      else if (label.value === undefined) line.set(label, '');
    }
    return true;
  };
}

/** `| unpack`. The strings of an object become labels, if the object has the packed line in `_entry`. */
export function unpackStep(line: Line): Step {
  const reader = new JsonReader();
  return () => {
    if (line.start === line.end) return true;
    if (line.bytes[line.start] !== 0x7b) {
      line.failParser(jsonError, 'expecting json object(6), but it is not');
      return true;
    }
    const fields = new Map<Label, string>();
    let entry: string | undefined;
    let fault: string | undefined;
    reader.open(line.bytes, line.start, line.end);
    while (!fault && reader.nextMember()) {
      if (reader.type !== 'string') continue;
      const { label, name } = keyOf(line, reader);
      if (name === '_entry' && reader.key() === name) {
        entry = unescapeJson(line.slice(reader.start, reader.end));
        if (entry === undefined) fault = jsonFaults.escape;
      } else if (label) fields.set(label, labelValue(line, reader));
    }
    fault ??= reader.fault;
    if (fault) line.failParser(jsonError, fault);
    if (fault || entry === undefined) return true;
    for (const [label, value] of fields) line.extract(label, value);
    line.text = entry;
    return true;
  };
}
