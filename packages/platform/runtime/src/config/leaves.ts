import type { z } from 'zod';
import type { Unit } from '../input/units.ts';
import type { ConfigSchema } from './define.ts';

/** The prefix of SignalDB's environment variables. */
export const variablePrefix = 'SIGNALDB_';

export type LeafType = 'string' | 'number' | 'boolean' | 'enum' | 'list' | 'map' | 'yaml';

/** One setting, with all its names. */
export interface ConfigLeaf {
  /** Path in the file: `['acceptor', 'otlpGrpcPort']`. */
  readonly path: readonly string[];
  /** `acceptor.otlpGrpcPort` */
  readonly key: string;
  /** `SIGNALDB_ACCEPTOR_OTLP_GRPC_PORT` */
  readonly environment: string;
  /** `--acceptor-otlp-grpc-port` */
  readonly flag: string;
  readonly type: LeafType;
  /** The unit of a number whose name has the word `Bytes`, `Ms` or `Seconds`, or that has `unit` in its metadata. */
  readonly unit: Unit | undefined;
  /** The values of an enum. */
  readonly choices: readonly string[];
  readonly required: boolean;
  readonly defaultValue: unknown;
  readonly description: string;
  readonly secret: boolean;
  /** Whether the text is used as it is, even with a line end. */
  readonly isExact: boolean;
  readonly isPath: boolean;
  readonly isPort: boolean;
  /** Whether the setting was defined with `host`. */
  readonly isHost: boolean;
}

/** By type and key. A command lists several hundred settings several times, in schemas that share their sections. */
const knownLeaves = new WeakMap<z.core.$ZodType, Map<string, ConfigLeaf>>();

/** All settings of a schema, in the order of their definition. */
export function configLeaves(schema: ConfigSchema): ConfigLeaf[] {
  const leafOf = (path: string[], type: z.core.$ZodType) =>
    knownLeaves
      .getOrInsertComputed(type, () => new Map())
      .getOrInsertComputed(path.join('.'), () => toLeaf(path, type));
  return fieldsOf(schema).flatMap(({ path, type }) => (shapeOf(type) ? [] : [leafOf(path, type)]));
}

/** A schema's sections, outer before inner. */
export function configSections(schema: ConfigSchema): { path: string[]; description: string | undefined }[] {
  const sections = fieldsOf(schema).filter(({ type }) => shapeOf(type));
  return sections.map(({ path, type }) => ({ path, description: metaOf(chainOf(type)).description }));
}

/** All sections and settings within a type, each section before its content. */
function fieldsOf(section: z.core.$ZodType, above: string[] = []): { path: string[]; type: z.core.$ZodType }[] {
  return Object.entries(shapeOf(section) ?? {}).flatMap(([name, type]) => {
    const path = [...above, name];
    return [{ path, type }, ...fieldsOf(type, path)];
  });
}

function shapeOf(type: z.core.$ZodType): Record<string, z.core.$ZodType> | undefined {
  const def = chainOf(type).at(-1)!._zod.def;
  return def.type === 'object' ? (def as z.core.$ZodObjectDef).shape : undefined;
}

/** A type and the types that it wraps (default, optional …), outermost first. */
function chainOf(type: z.core.$ZodType): z.core.$ZodType[] {
  const chain = [type];
  for (;;) {
    const def = chain.at(-1)!._zod.def as { type: string; innerType?: z.core.$ZodType; in?: z.core.$ZodType };
    const inner = def.innerType ?? (def.type === 'pipe' ? def.in : undefined);
    if (!inner) return chain;
    chain.push(inner);
  }
}

interface LeafMeta {
  description?: string;
  secret?: boolean;
  path?: boolean;
  port?: boolean;
  host?: boolean;
  exact?: boolean;
  unit?: Unit;
}

function metaOf(chain: z.core.$ZodType[]): LeafMeta {
  return Object.assign({}, ...chain.map((type) => (type as z.ZodType).meta?.() ?? {}).reverse());
}

function toLeaf(path: string[], type: z.core.$ZodType): ConfigLeaf {
  const chain = chainOf(type);
  const meta = metaOf(chain);
  const withDefault = chain.find((t) => t._zod.def.type === 'default' || t._zod.def.type === 'prefault');
  const defaultValue = withDefault
    ? (withDefault._zod.def as unknown as { defaultValue: unknown }).defaultValue
    : undefined;
  const words = path.flatMap(wordsOf);
  return {
    path,
    key: path.join('.'),
    environment: environmentName(path),
    flag: `--${words.join('-')}`,
    ...leafType(chain.at(-1)!),
    unit: chain.at(-1)!._zod.def.type === 'number' ? (meta.unit ?? unitOf(path.at(-1)!)) : undefined,
    required: !withDefault && !chain.some((t) => t._zod.def.type === 'optional'),
    defaultValue,
    description: meta.description ?? '',
    secret: meta.secret ?? false,
    isExact: meta.exact ?? false,
    isPath: meta.path ?? false,
    isPort: meta.port ?? false,
    isHost: meta.host ?? false,
  };
}

function unitOf(name: string): Unit | undefined {
  const words = wordsOf(name);
  if (words.includes('bytes')) return 'bytes';
  if (words.includes('ms')) return 'milliseconds';
  return words.includes('seconds') ? 'seconds' : undefined;
}

function leafType(type: z.core.$ZodType): { type: LeafType; choices: readonly string[] } {
  const def = type._zod.def;
  switch (def.type) {
    case 'string':
    case 'number':
    case 'boolean':
      return { type: def.type, choices: [] };
    case 'enum':
      return { type: 'enum', choices: Object.values((def as z.core.$ZodEnumDef).entries).map(String) };
    case 'array':
      return { type: 'list', choices: [] };
    case 'record':
      return { type: 'map', choices: [] };
    default:
      return { type: 'yaml', choices: [] };
  }
}

/** `['acceptor', 'otlpGrpcPort']` → `SIGNALDB_ACCEPTOR_OTLP_GRPC_PORT` */
export function environmentName(path: readonly string[]): string {
  return variablePrefix + path.flatMap(wordsOf).join('_').toUpperCase();
}

/** `otlpGrpcPort` → otlp, grpc, port; `s3` and `http2` stay one word. */
function wordsOf(name: string): string[] {
  return name
    .replace(/([a-z0-9])([A-Z])/g, '$1 $2')
    .replace(/[_-]/g, ' ')
    .toLowerCase()
    .split(' ')
    .filter(Boolean);
}
