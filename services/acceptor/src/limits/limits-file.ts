// The file `acceptor.limitsFile`: docs/run/tenant-limits.md.
import { tenantPattern } from '@signaldb/protocol';
import {
  InputError,
  nearest,
  operatorYamlLimits,
  parseAmount,
  parseYaml,
  readTextFile,
  StartupError,
  type YamlNode,
} from '@signaldb/runtime';

const limitNames = ['bytesPerSecond', 'activeSeries', 'logStreams'] as const;
type LimitName = (typeof limitNames)[number];

/** The limits of one tenant. An absent one doesn't apply. */
export type Limits = Readonly<Partial<Record<LimitName, number | undefined>>>;

/** Returns the limits of a tenant: its overrides, and otherwise the defaults. */
export type LimitsOf = (tenant: string) => Limits;

/** @throws StartupError `CONFIG_INVALID`, which names the line and the cause */
export function readLimitsFile(path: string): LimitsOf {
  try {
    return parseLimits(readTextFile(path));
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    throw new StartupError('CONFIG_INVALID', `The file of limits (acceptor.limitsFile) ${error.in(path)}`);
  }
}

/** @throws InputError */
export function parseLimits(source: string): LimitsOf {
  const root = parseYaml(source, { limits: operatorYamlLimits });
  // Editors empty a file before they write it. That must not lift all limits, and forget which series are active.
  if (root === undefined) throw new InputError('is empty. For no limits, write "defaults: {}"');
  const sections = new Map(entriesOf(root, ['defaults', 'tenants']).map(({ key, value }) => [key, value]));
  const defaults = limitsIn(sections.get('defaults'));
  const overrides = new Map<string, Limits>();
  for (const { key, line, value } of entriesOf(sections.get('tenants'))) {
    if (!tenantPattern.test(key))
      throw new InputError(
        `${JSON.stringify(key)} is not the name of a tenant. Write limits for all tenants under "defaults"`,
        line,
      );
    overrides.set(key, { ...defaults, ...limitsIn(value) });
  }
  return (tenant) => overrides.get(tenant) ?? defaults;
}

function entriesOf(node: YamlNode | undefined, keys?: readonly string[]) {
  if (node === undefined || (node.kind === 'scalar' && node.text === null)) return [];
  if (node.kind !== 'map')
    throw new InputError(`expected a mapping whose keys are ${keys?.join(', ') ?? 'tenants'}`, node.line);
  const unknown = keys && node.entries.find(({ key }) => !keys.includes(key));
  if (!unknown) return node.entries;
  const similar = nearest(unknown.key, keys);
  const advice = similar ? `Did you mean ${similar}?` : `The keys here are ${keys.join(', ')}`;
  throw new InputError(`unknown key ${JSON.stringify(unknown.key)}. ${advice}`, unknown.line);
}

function limitsIn(node: YamlNode | undefined): Limits {
  return Object.fromEntries(entriesOf(node, limitNames).map(({ key, value }) => [key, limitOf(key, value)]));
}

/** 0 is rejected, because it means "no limit" in Loki and Mimir, and "nothing" to others. */
function limitOf(name: string, node: YamlNode): number | undefined {
  const typed = node.kind === 'scalar' ? (node.text ?? '') : '';
  if (typed.trim().toLowerCase() === 'unlimited') return undefined;
  const isRate = name === 'bytesPerSecond';
  const limit = isRate ? parseAmount(typed.replace(/\/s$/, ''), 'bytes') : parseAmount(typed);
  if (limit !== undefined && Number.isSafeInteger(limit) && limit > 0) return limit;
  const expected = isRate ? 'a size such as 10MB or 512KiB' : 'a whole number such as 100000';
  throw new InputError(`${name} must be ${expected}, above 0, or "unlimited"`, node.line);
}
