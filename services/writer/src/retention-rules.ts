import { limitForms, parseLimits, type RetentionLimits } from '@signaldb/tables';

/** One rule of the setting `writer.retention`. An absent name means all tenants or tables. */
interface Rule {
  readonly tenant: string | undefined;
  readonly table: string | undefined;
  readonly limits: RetentionLimits;
}

export type RetentionRules = readonly Rule[];

const ruleForm = `expected <tenant>/<table>=<limits>, with * for all tenants or tables; limits are ${limitForms}`;

/**
 * Parses the setting `writer.retention`, which has rules separated by commas. Throws RangeError with the expected form.
 */
export function parseRetentionRules(text: string): RetentionRules {
  if (text.trim() === '') return [];
  return text.split(',').map((rule) => {
    const [, tenant, table, limits] = /^\s*([^/=\s]+)(?:\/([^=]+?))?\s*=(.*)$/.exec(rule) ?? [];
    if (tenant === undefined || limits === undefined || (table === undefined && tenant !== '*'))
      throw new RangeError(`invalid retention rule "${rule.trim().slice(0, 100)}": ${ruleForm}`);
    const nameOf = (name: string | undefined) => (name === '*' ? undefined : name);
    return { tenant: nameOf(tenant), table: nameOf(table), limits: parseLimits(limits) };
  });
}

/**
 * The limits of a table: those of the most specific rule, where a tenant's name counts more than a table's, and those of
 * the table's own property. If both limit the same, the stricter limit applies, so that a tenant can't keep more than the
 * operator allows. Rules for all tables concern only the signals' tables, because rows of users' tables needn't age.
 * Throws RangeError if the property is invalid.
 */
export function limitsOf(
  rules: RetentionRules,
  table: { readonly tenant: string; readonly name: string; readonly isSignal: boolean },
  property: string | undefined,
): RetentionLimits {
  const matching = rules.filter(
    (rule) =>
      (rule.tenant ?? table.tenant) === table.tenant &&
      (rule.table === undefined ? table.isSignal : rule.table === table.name),
  );
  const rank = (rule: Rule) => (rule.tenant === undefined ? 0 : 2) + (rule.table === undefined ? 0 : 1);
  const rule = matching.toSorted((a, b) => rank(a) - rank(b)).at(-1)?.limits ?? {};
  const own = property === undefined ? {} : parseLimits(property);
  const strictest = (name: keyof RetentionLimits) => {
    const limit = Math.min(rule[name] ?? Number.POSITIVE_INFINITY, own[name] ?? Number.POSITIVE_INFINITY);
    return Number.isFinite(limit) ? { [name]: limit } : {};
  };
  return { ...strictest('ageMsMax'), ...strictest('bytesMax') };
}
