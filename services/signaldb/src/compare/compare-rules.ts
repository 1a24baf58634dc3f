// Pairs the rules of both servers, and lets each server evaluate its own expression over its own data.
import { isDeepStrictEqual } from 'node:util';
import { formatQuery, parseQuery, selectorsIn, selectorsOf } from '@signaldb/promql';
import { ServerError } from '../import/server.ts';
import { type Comparison, type Finding, stepsUntil } from './comparison.ts';
import { ofBoth, type Pair, type Rule, type Series, type Steps } from './prometheus-api.ts';
import { resultDifference } from './result-difference.ts';

type RuleFindings = Record<'rules' | 'results' | 'uncertain' | 'expected', Finding[]>;

/** With fewer, nothing shows how much a series changes by itself. */
const stepsMin = 3;

/** Prometheus formats its rules' expressions, and sorts their matchers. So only the words are compared. */
function wordsOf({ query }: Rule): string {
  try {
    return formatQuery(query)
      .split(/[\s{},]+/)
      .sort()
      .join(' ')
      .trim();
  } catch {
    return query;
  }
}

const hasSameQuery = (a: Rule, b: Rule): boolean => wordsOf(a) === wordsOf(b);
const hasSameLabels = (a: Rule, b: Rule): boolean => isDeepStrictEqual(a.labels ?? {}, b.labels ?? {});

/** Several rules may have one name, such as a warning and a critical alert. The most similar ones are paired first. */
function partnersOf([theirs, ours]: Pair<readonly Rule[]>): Map<Rule, Rule> {
  const unpaired = Map.groupBy(ours, ({ type, name }) => type + name);
  const partners = new Map<Rule, Rule>();
  for (const tests of [[hasSameLabels, hasSameQuery], [hasSameQuery], [hasSameLabels], []])
    for (const rule of theirs.filter((one) => !partners.has(one))) {
      const candidates = unpaired.get(rule.type + rule.name) ?? [];
      const at = candidates.findIndex((other) => tests.every((test) => test(rule, other)));
      if (at >= 0) partners.set(rule, candidates.splice(at, 1)[0]!);
    }
  return partners;
}

/** For each server, the steps at which a selector has series. */
const timesWithData = ({ servers }: Comparison, selector: string, steps: Steps): Promise<Pair<number[]>> =>
  ofBoth(servers, async (api) => [...((await api.range(`count(${selector})`, steps))[0]?.values.keys() ?? [])]);

/** Whether the data that a query reads begins later in one server, and within the query's windows. */
async function hasOtherHistory(comparison: Comparison, query: string, { start, end }: Steps): Promise<boolean> {
  const read = selectorsOf(parseQuery(query), { startMs: start * 1000, endMs: end * 1000 }, 0);
  const first = Math.floor(Math.min(...read.map(({ startMs }) => startMs)) / 1000);
  if (first >= start) return false;
  const step = Math.ceil((end - first) / 50);
  for (const selector of selectorsIn(query)) {
    const [[theirs], [ours]] = await timesWithData(comparison, selector, { start: first, end, step });
    if (theirs !== undefined && ours !== undefined && theirs !== ours) return true;
  }
  return false;
}

/** A selector of a query that has series only in Prometheus. An alert with it is quiet now, but can never fire. */
async function emptySelector(comparison: Comparison, query: string, steps: Steps): Promise<string | undefined> {
  const last = { ...steps, start: steps.end - (stepsMin - 1) * steps.step };
  for (const selector of selectorsIn(query)) {
    const [theirs, ours] = await timesWithData(comparison, selector, last);
    if (theirs.length === stepsMin && ours.length === 0) return selector;
  }
  return undefined;
}

const labelNamesOf = (series: readonly Series[]) => new Set(series.flatMap(({ labels }) => Object.keys(labels)));

/** Returns the list in which a rule belongs, and why. */
async function comparePair(
  comparison: Comparison,
  [theirs, ours]: Pair<Rule>,
  steps: Steps,
  times: readonly number[],
): Promise<[keyof RuleFindings, string] | undefined> {
  if (ours.lastError && !theirs.lastError) return ['results', `it fails in SignalDB: ${ours.lastError}`];
  if (times.length < stepsMin) return ['uncertain', 'the servers have too few scrapes in common; try again later'];
  const evaluate = (server: 0 | 1, { query }: Rule) =>
    comparison.servers[server].range(query, steps).catch((error) => {
      if (error instanceof ServerError && [400, 422].includes(error.status)) return error.reason;
      throw error;
    });
  const [a, b] = await Promise.all([evaluate(0, theirs), evaluate(1, ours)]);
  if (typeof a === 'string') return ['uncertain', `it fails in Prometheus: ${a}`];
  if (typeof b === 'string') return ['results', `it fails in SignalDB: ${b}`];
  const selector = await emptySelector(comparison, ours.query, steps);
  if (selector) return ['results', `${selector} selects series only in Prometheus`];
  const difference = resultDifference([a, b], times, theirs.type === 'recording');
  const isSame = hasSameQuery(theirs, ours);
  if (difference && isSame && (await hasOtherHistory(comparison, ours.query, steps)))
    return ['uncertain', `one server has less history: ${difference}`];
  if (difference) return ['results', difference];
  const ourNames = labelNamesOf(b);
  const lost = b.length > 0 ? [...labelNamesOf(a)].filter((name) => !ourNames.has(name)) : [];
  if (lost.length > 0) return ['uncertain', `labels that only Prometheus' result has: ${lost.join(', ')}`];
  if (!isSame) return ['uncertain', 'the results agree now, but the expressions differ'];
  if (!hasSameLabels(theirs, ours) || theirs.duration !== ours.duration)
    return ['uncertain', 'the results agree, but "labels" or "for" differ'];
  return undefined;
}

/** Finds the rules that SignalDB lacks, those with other results, and those that the user has to judge. */
export async function compareRules(comparison: Comparison, rules: Pair<readonly Rule[]>): Promise<RuleFindings> {
  const { isIgnored, stack } = comparison;
  const findings: RuleFindings = { rules: [], results: [], uncertain: [], expected: [] };
  const partners = partnersOf(rules);
  const recording = rules.flat().filter(({ type }) => type === 'recording');
  const timesByStep = new Map<number, number[]>();
  for (const rule of rules[0].filter(({ name, group }) => !isIgnored(name) && !isIgnored(group))) {
    const partner = partners.get(rule);
    if (stack?.hasRule(rule) && !partner?.lastError) {
      const detail = partner ? 'a rule that has the chart’s definition' : 'a rule with another name or no counterpart';
      findings.expected.push({ name: rule.name, detail });
      continue;
    }
    if (!partner) {
      findings.rules.push({ name: rule.name, detail: rule.group });
      continue;
    }
    // A recorded series changes only when its rule runs.
    const intervals = recording.filter(({ name }) => rule.query.includes(name)).map(({ interval }) => interval);
    const steps = stepsUntil(comparison.steps.end, Math.ceil(Math.max(comparison.steps.step, ...intervals)));
    if (!timesByStep.has(steps.step)) {
      const [theirs, ours] = await timesWithData(comparison, 'up', steps);
      timesByStep.set(
        steps.step,
        theirs.filter((time) => ours.includes(time)),
      );
    }
    const found = await comparePair(comparison, [rule, partner], steps, timesByStep.get(steps.step)!).catch((error) => {
      // One rule that is too slow mustn't cost the whole report.
      if (!(error instanceof ServerError) || ![400, 422, 500, 503, 504].includes(error.status)) throw error;
      return ['uncertain', `it was not compared: ${error.message}`] as const;
    });
    if (found) findings[found[0]].push({ name: rule.name, detail: found[1] });
  }
  return findings;
}
