import { createHash } from 'node:crypto';
import {
  InputError,
  nearest,
  operatorYamlLimits,
  parseBoolean,
  parseList,
  parseYaml,
  readTextFile,
  StartupError,
  type YamlNode,
} from '@signaldb/runtime';
import { isPasswordHash } from './password-hash.ts';
import { isTenant } from './tenant.ts';

/** The name and rights that every entry of the file has. */
export type Rights = { readonly name: string; readonly tenants: readonly string[] | '*'; readonly write: boolean };

export interface UserEntry extends Rights {
  /** Either this or `password` is set. */
  readonly passwordHash?: string | undefined;
  readonly password?: string | undefined;
}

export interface TokenEntry extends Rights {
  /** In lower case. */
  readonly sha256: string;
}

/** The content of an authentication file. */
export interface AccessFile {
  readonly users: ReadonlyMap<string, UserEntry>;
  /** Keyed by the SHA-256 digest of the token. */
  readonly tokens: ReadonlyMap<string, TokenEntry>;
  /** Keyed by the name in the certificate. */
  readonly certificates: ReadonlyMap<string, Rights>;
}

/** @throws StartupError `CONFIG_INVALID`, which names the line and the cause, and never shows a secret */
export function readAccessFile(path: string): AccessFile {
  const text = explained(path, () => readTextFile(path));
  return parseAccessFile(text, path);
}

/** Parses YAML, of which JSON is a subset. Throws the same errors as `readAccessFile`. */
export function parseAccessFile(text: string, path: string): AccessFile {
  return explained(path, () => {
    const content = parseYaml(text, { limits: operatorYamlLimits });
    const file = content && new Fields(content, '', ['users', 'tokens', 'certificates']);
    const section = <T extends Rights>(
      name: string,
      secrets: string[],
      read: (entry: Fields) => readonly [string, T],
    ) => {
      const entries = new Map<string, T>();
      for (const [index, node] of (file?.list(name) ?? []).entries()) {
        const fields = new Fields(node, `${name}.${index}`, ['name', 'tenants', 'write', ...secrets]);
        const [key, entry] = read(fields);
        const other = entries.get(key)?.name;
        if (other === entry.name) throw new InputError(`${name}: "${other}" is defined twice`, node.line);
        if (other !== undefined) throw new InputError(`"${entry.name}" has the same token as "${other}"`, node.line);
        entries.set(key, entry);
      }
      return entries;
    };
    const byName = <T extends Rights>(entry: T) => [entry.name, entry] as const;
    return {
      users: section('users', ['password', 'passwordHash'], (fields) => byName(userOf(fields))),
      tokens: section('tokens', ['token', 'sha256'], (fields) => {
        const token = tokenOf(fields);
        return [token.sha256, token];
      }),
      certificates: section('certificates', [], (fields) => byName(rightsOf(fields))),
    };
  });
}

/** The digest that the authentication file stores in place of a token. */
export function tokenDigest(token: string): string {
  return createHash('sha256').update(token).digest('hex');
}

function explained<T>(path: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    throw new StartupError(
      'CONFIG_INVALID',
      `The authentication file ${error.in(path)}. See docs/authentication.md for its form.`,
    );
  }
}

function rightsOf(fields: Fields): Rights {
  const name = fields.text('name');
  if (!name || name.length > 200) throw fields.problem('name', 'must have 1 to 200 characters');
  const write = parseBoolean(fields.text('write') ?? 'false');
  if (write === undefined) throw fields.problem('write', 'must be true or false');
  return { name, tenants: tenantsOf(fields), write };
}

function tenantsOf(fields: Fields): Rights['tenants'] {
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

function userOf(fields: Fields): UserEntry {
  const rights = rightsOf(fields);
  const password = fields.secret('password');
  const passwordHash = fields.secret('passwordHash');
  if (passwordHash !== undefined && !isPasswordHash(passwordHash))
    throw fields.problem('passwordHash', 'is not a hash from `npm run auth-hash`');
  if (password !== undefined && isPasswordHash(password))
    throw fields.problem('password', 'is a hash: name the key passwordHash');
  if (password !== undefined && passwordHash === undefined) return { ...rights, password };
  if (password === undefined && passwordHash !== undefined) return { ...rights, passwordHash };
  throw new InputError(`the user "${rights.name}" needs either passwordHash or password`, fields.line);
}

function tokenOf(fields: Fields): TokenEntry {
  const rights = rightsOf(fields);
  const token = fields.secret('token');
  const sha256 = fields.secret('sha256');
  if (token !== undefined && token.length < 8) throw fields.problem('token', 'is shorter than 8 characters');
  if (sha256 !== undefined && !/^[0-9a-f]{64}$/i.test(sha256))
    throw fields.problem('sha256', 'is not a SHA-256 digest in hexadecimal');
  if (token !== undefined && sha256 === undefined) return { ...rights, sha256: tokenDigest(token) };
  if (token === undefined && sha256 !== undefined) return { ...rights, sha256: sha256.toLowerCase() };
  throw new InputError(`the token "${rights.name}" needs either sha256 or token`, fields.line);
}

/** A mapping in the file. Each value is the text that was typed, so the password `007` isn't the number 7. */
class Fields {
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

  problem(key: string, what: string): InputError {
    return new InputError(`${this.#prefix}${key} ${what}`, this.#values.get(key)?.line ?? this.line);
  }

  text(key: string): string | undefined {
    const node = this.#values.get(key);
    if (!node || node.kind === 'scalar') return node?.text ?? undefined;
    throw this.problem(key, `must be a text, not a ${node.kind}. If it begins with [ or {, put it in single quotes`);
  }

  secret(key: string): string | undefined {
    const node = this.#values.get(key);
    if (node?.kind === 'scalar' && node.doubt) throw new InputError(node.doubt, node.line);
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
  list(key: string): readonly YamlNode[] {
    const node = this.#values.get(key);
    if (node?.kind === 'list') return node.items;
    if (!node || (node.kind === 'scalar' && node.text === null)) return [];
    throw this.problem(key, 'must be a list: begin each entry with "- name:"');
  }
}
