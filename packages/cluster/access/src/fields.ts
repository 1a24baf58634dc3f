import { parseAccessSelector } from '@signaldb/query-kit/policy';
import { InputError, nearest, parseBoolean, parseList, type YamlNode } from '@signaldb/runtime';
import type { Role } from './account.ts';
import { namedRoles } from './roles.ts';
import { isTenant } from './tenant.ts';

/** A mapping in the file. Each value is the text that was typed, so the password `007` isn't the number 7. */
export class Fields {
  readonly line: number;
  readonly #prefix: string;
  readonly #values = new Map<string, YamlNode>();

  constructor(node: YamlNode, place: string, keys: readonly string[]) {
    this.line = node.line;
    this.#prefix = place && `${place}.`;
    if (node.kind !== 'map')
      throw new InputError(`${place || 'the file'} must have "key: value" lines with ${keys.join(', ')}`, node.line);
    for (const { key, line, value } of node.entries) {
      this.#values.set(key, value);
      if (keys.includes(key)) continue;
      const near = nearest(key, keys);
      const advice = near ? `Did you mean "${near}"?` : 'Check its indentation.';
      throw new InputError(`unknown key "${this.#prefix}${key}". ${advice} The keys here are ${keys.join(', ')}`, line);
    }
  }

  problem(key: string, what: string, node = this.#values.get(key)): InputError {
    return new InputError(`${this.#prefix}${key} ${what}`, node?.line ?? this.line);
  }

  node(key: string): YamlNode | undefined {
    return this.#values.get(key);
  }

  /** False if the key is missing. */
  boolean(key: string): boolean {
    const isScalar = (this.#values.get(key)?.kind ?? 'scalar') === 'scalar';
    const value = isScalar ? parseBoolean(this.text(key) ?? 'false') : undefined;
    if (value === undefined) throw this.problem(key, 'must be true or false');
    return value;
  }

  text(key: string): string | undefined {
    const node = this.#values.get(key);
    if (!node || node.kind === 'scalar') return node?.text ?? undefined;
    throw this.problem(key, `must be a string, not a ${node.kind}. If it begins with [ or {, put it in single quotes`);
  }

  secret(key: string): string | undefined {
    const node = this.#values.get(key);
    if (node?.kind === 'scalar' && node.warning) throw new InputError(node.warning, node.line);
    const text = this.text(key);
    if (node && !text)
      throw this.problem(key, 'is empty. If it begins with # or is the word null, put it in single quotes');
    return text;
  }

  /** A list, or names with commas between them. */
  texts(key: string): string[] | undefined {
    const node = this.#values.get(key);
    if (!node || node.kind === 'scalar') return node?.text ? parseList(node.text) : undefined;
    const texts = node.kind === 'list' ? node.items.map((item) => (item.kind === 'scalar' ? item.text : null)) : [null];
    if (texts.every((text) => text !== null)) return texts;
    throw this.problem(key, 'must be a list of names, such as [shop, billing]');
  }

  /** An empty value is an empty list: it remains when the last entry is removed. */
  list(key: string, firstKey = 'name'): readonly YamlNode[] {
    const node = this.#values.get(key);
    if (node?.kind === 'list') return node.items;
    if (!node || (node.kind === 'scalar' && node.text === null)) return [];
    throw this.problem(key, `must be a list: begin each entry with "- ${firstKey}:"`);
  }
}

/** Reads the key `tenants`. */
export function tenantsIn(fields: Fields): readonly string[] | '*' {
  const names = fields.texts('tenants');
  if (!names) throw fields.problem('tenants', 'is missing: write a list such as [shop], or "*" for all');
  if (names.length === 1 && names[0] === '*') return '*';
  const invalid = names.find((name) => !isTenant(name));
  if (invalid === undefined) return names;
  throw fields.problem(
    'tenants',
    `has ${JSON.stringify(invalid)}, which is not a valid tenant name: a name has 1 to 64 of the characters A-Z a-z 0-9 _ . - and doesn't begin with a dot. "*" stands alone, for all tenants`,
  );
}

const selectorsMax = 100;
const selectorsExample = `such as ['{namespace="shop"}'], each in single quotes`;

/** Reads the key `selectors`. */
export function selectorsIn(fields: Fields): string[] | undefined {
  const node = fields.node('selectors');
  if (!node) return undefined;
  const items = node.kind === 'list' ? node.items : [node];
  // A list whose last entry was removed must not come to mean all rows.
  if (items.length === 0 || items.length > selectorsMax)
    throw fields.problem('selectors', `must have 1 to ${selectorsMax} selectors, ${selectorsExample}`);
  return items.map((item) => {
    if (item.kind !== 'scalar' || !item.text)
      throw fields.problem('selectors', `must be a list of selectors, ${selectorsExample}`, item);
    try {
      parseAccessSelector(item.text);
      return item.text;
    } catch (error) {
      throw fields.problem('selectors', `has an invalid selector: ${(error as Error).message}`, item);
    }
  });
}

/** Reads the keys `role` and `write`. */
export function roleIn(fields: Fields): Role {
  if (fields.node('write')?.kind === 'list')
    throw fields.problem('write', 'must be true or false, and applies to all tenants of this entry');
  const write = fields.boolean('write');
  const node = fields.node('role');
  if (!node) return write ? 'writer' : 'reader';
  const role = namedRoles.find((name) => node.kind === 'scalar' && node.text === name);
  if (!role)
    throw fields.problem('role', `must be reader or sender, or editor. For all permissions, set "write: true" instead`);
  if (write) throw fields.problem('role', 'and "write: true" exclude each other: remove one of them');
  return role;
}
