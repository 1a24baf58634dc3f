// What an account's selectors permit in one tenant. docs/design/read-path.md says where each engine applies it.
import { hash } from 'node:crypto';
import { Cache } from '@signaldb/runtime/cache';
import type { Matcher } from '../patterns/index.ts';
import { parseAccessSelector } from './selector.ts';

/** Only metrics have this label. */
export const metricNameLabel = '__name__';

/** Names the owner of the rule that has made a series or an alert. */
export const ownerLabel = 'signaldb_team';

/** The selector that permits what an owner's rules make. */
export const ownerSelector = (owner: string): string => `{${ownerLabel}=${JSON.stringify(owner)}}`;

/** A matcher of a selector. It rejects the empty value, whatever its operator is, so a row must have its label. */
export interface LabelTest extends Matcher {
  /** The keys under which a resource may have the label. The first that has a value counts. */
  readonly resourceKeys: readonly string[];
  /** The same for the point of a metric, which takes precedence over its resource. */
  readonly pointKeys: readonly string[];
}

/** A row is permitted if it passes all tests of any selector. */
export interface Policy {
  /** Identifies the policy in the keys of caches. */
  readonly key: string;
  readonly texts: readonly string[];
  readonly selectors: readonly (readonly LabelTest[])[];
}

/** A Collector sets the first on resources. A scraper sets the last on points, for the object that they describe. */
const namespaceKeys = ['k8s.namespace.name', 'k8s_namespace_name', 'namespace'];

function keysOf(name: string): readonly string[] {
  if (name === metricNameLabel) return [];
  if (namespaceKeys.includes(name)) return namespaceKeys;
  return [...new Set([/\W/.test(name) ? name : name.replaceAll('_', '.'), name.replace(/\W/g, '_')])];
}

function testOf(matcher: Matcher): LabelTest {
  const keys = keysOf(matcher.name);
  const matches = (value: string): boolean => value !== '' && matcher.matches(value);
  return { ...matcher, matches, resourceKeys: keys, pointKeys: keys.toReversed() };
}

const policies = new Cache<Policy>({ entriesMax: 1024 });

/** Compiles selectors. Undefined stands for all rows. @throws ArgumentError if a selector is invalid */
export function policyOf(texts: readonly string[] | undefined): Policy | undefined {
  if (texts === undefined) return undefined;
  const key = hash('sha256', JSON.stringify(texts), 'base64url').slice(0, 22);
  return policies.memo(key, () => ({
    key,
    texts,
    selectors: texts.map((text) => parseAccessSelector(text).map(testOf)),
  }));
}

/** Whether a policy permits an alert, or anything else that has the labels of a series. */
export function permitsLabels({ selectors }: Policy, labels: ReadonlyMap<string, string>): boolean {
  const passes = ({ name, pointKeys, matches }: LabelTest): boolean =>
    matches([...pointKeys, name].map((key) => labels.get(key)).find(Boolean) ?? '');
  return selectors.some((tests) => tests.every(passes));
}
