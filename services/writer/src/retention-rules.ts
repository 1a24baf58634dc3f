import { limitForms, nameBeforeReplacement, parseLimits, type RetentionLimits, signalTables } from '@signaldb/tables';
import { type Condition, checkCondition, parseCondition } from './retention-condition.ts';

/** One rule of the setting `writer.retention`. An absent name means all tenants or tables. */
interface Rule {
  readonly tenant: string | undefined;
  readonly table: string | undefined;
  readonly limits: RetentionLimits;
  /** If present, the rule concerns only some rows. */
  readonly condition?: Condition;
  /** The condition as the operator wrote it. */
  readonly where?: string;
}

export type RetentionRules = readonly Rule[];

const ruleForm = `expected <tenant>/<table>=<limits> [where <condition>], with * for all tenants or tables; limits are ${limitForms}`;

/**
 * Parses the setting `writer.retention`, which has rules separated by commas. Throws RangeError with the expected form.
 */
export function parseRetentionRules(text: string): RetentionRules {
  if (text !== parsed.text) parsed = { text, rules: text.trim() === '' ? [] : splitRules(text).map(parseRule) };
  return parsed.rules;
}

/** The last result, because each visit of a table asks for it. */
let parsed: { readonly text: string; readonly rules: RetentionRules } = { text: '', rules: [] };

/** Splits at the commas that aren't within the quotes or parentheses of a condition. */
function splitRules(text: string): string[] {
  const rules = [''];
  let depth = 0;
  for (const [piece] of text.matchAll(/'[^']*'|"[^"]*"|./gs)) {
    const hasCondition = (piece === '(' || piece === ')') && /\swhere\b/i.test(rules.at(-1)!);
    if (hasCondition) depth += piece === '(' ? 1 : -1;
    if (piece === ',' && depth <= 0) rules.push('');
    else rules[rules.length - 1] += piece;
  }
  return rules;
}

function parseRule(rule: string): Rule {
  const invalid = (cause: string) => new RangeError(`invalid retention rule "${rule.trim().slice(0, 200)}": ${cause}`);
  const [, tenant, table, rest] = /^\s*([^/=\s]+)(?:\/([^=]+?))?\s*=(.*)$/s.exec(rule) ?? [];
  if (tenant === undefined || rest === undefined || (table === undefined && tenant !== '*')) throw invalid(ruleForm);
  const nameOf = (name: string | undefined) => (name === '*' ? undefined : name);
  const [, limits = rest, where] = /^(.*?)\swhere\b(.*)$/is.exec(rest) ?? [];
  const plain = { tenant: nameOf(tenant), table: nameOf(table), limits: parseLimits(limits) };
  if (where === undefined) return plain;
  if (plain.limits.bytesMax !== undefined) throw invalid('a rule with a condition takes an age or forever, not a size');
  const tables = signalTables.filter(({ name }) => name === (plain.table ?? name));
  if (tables.length === 0) throw invalid(`conditions apply to ${signalTables.map(({ name }) => name).join(', ')}`);
  try {
    const condition = parseCondition(where);
    for (const each of tables) checkCondition(condition, each);
    return { ...plain, condition, where: where.trim() };
  } catch (error) {
    throw error instanceof RangeError ? invalid(error.message) : error;
  }
}

interface NamedTable {
  readonly tenant: string;
  readonly name: string;
  readonly isSignal: boolean;
}

/** The rules that concern a table: the most specific one without a condition, and all that have one. */
function rulesOf(rules: RetentionRules, table: NamedTable): { main: Rule | undefined; conditional: Rule[] } {
  // A table that a restore has replaced keeps the rules of its former name, unless one has its new name.
  const isNamed = rules.some((rule) => rule.table === table.name && (rule.tenant ?? table.tenant) === table.tenant);
  const name = isNamed ? table.name : nameBeforeReplacement(table.name);
  const isSignal = table.isSignal && name === nameBeforeReplacement(table.name);
  const matching = rules.filter(
    (rule) =>
      (rule.tenant ?? table.tenant) === table.tenant && (rule.table === undefined ? isSignal : rule.table === name),
  );
  const rank = (rule: Rule) => (rule.tenant === undefined ? 0 : 2) + (rule.table === undefined ? 0 : 1);
  const plain = matching.filter(({ condition }) => !condition);
  const main = plain.sort((a, b) => rank(a) - rank(b)).at(-1);
  return { main, conditional: matching.filter((rule) => rule.condition && table.isSignal) };
}

const ageOf = (rule: Rule | undefined): number => rule?.limits.ageMsMax ?? Infinity;

/** How long the operator's rules keep the rows of a table. Infinity stands for forever. */
export interface RowAges {
  /** The retention of rows that match no condition. */
  readonly defaultMs: number;
  readonly rules: readonly {
    readonly ageMs: number;
    readonly condition: Condition;
    readonly where: string;
    /** Set if the rule removes no rows, and only keeps them from rules with a shorter age. */
    readonly onlyKeeps: boolean;
  }[];
}

export function agesOf(rules: RetentionRules, table: NamedTable): RowAges {
  const { main, conditional } = rulesOf(rules, table);
  const all = conditional.map((rule) => ({
    ageMs: ageOf(rule),
    condition: rule.condition!,
    where: rule.where!,
    // A rule for all tenants never shortens what a rule for this tenant keeps.
    onlyKeeps: rule.tenant === undefined && main?.tenant !== undefined && ageOf(rule) <= ageOf(main),
  }));
  const shortestMs = Math.min(...all.filter(({ onlyKeeps }) => !onlyKeeps).map(({ ageMs }) => ageMs));
  return { defaultMs: ageOf(main), rules: all.filter(({ ageMs, onlyKeeps }) => !onlyKeeps || ageMs > shortestMs) };
}

/**
 * The limits of a table: those of the most specific rule, where a tenant's name counts more than a table's, and those of
 * the table's own property. If both limit the same, the stricter limit applies, so that a tenant can't keep more than the
 * operator allows. Rules for all tables concern only the signals' tables, because rows of users' tables needn't age.
 * The age is the greatest that a row may reach: a rule with a condition can raise it.
 * Throws RangeError if the property is invalid.
 */
export function limitsOf(rules: RetentionRules, table: NamedTable, property: string | undefined): RetentionLimits {
  const { main, conditional } = rulesOf(rules, table);
  const rule = { ...main?.limits, ageMsMax: Math.max(ageOf(main), ...conditional.map(ageOf)) };
  const own = property === undefined ? {} : parseLimits(property);
  const strictest = (name: keyof RetentionLimits) => {
    const limit = Math.min(rule[name] ?? Number.POSITIVE_INFINITY, own[name] ?? Number.POSITIVE_INFINITY);
    return Number.isFinite(limit) ? { [name]: limit } : {};
  };
  return { ...strictest('ageMsMax'), ...strictest('bytesMax') };
}
