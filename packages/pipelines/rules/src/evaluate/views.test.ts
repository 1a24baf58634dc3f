import { expect, it } from '@jest/globals';
import { simulate } from '../testing/simulated-group.ts';
import type { Bounds } from './evaluation.ts';
import type { Neighbours } from './neighbours.ts';

/** A letter for the view of each query of some evaluations, or `-`. */
async function viewsOf(rules: object[], times = 1, bounds: Bounds = {}, onQuery = () => {}): Promise<string> {
  const world = simulate(rules, ['up{a="1"} 1x9']);
  const { query } = world.storage;
  const seen: (string | undefined)[] = [];
  world.storage.query = (asked) => {
    seen.push(asked.view);
    onQuery();
    return query(asked);
  };
  await world.run(times, 0, bounds);
  const distinct = [...new Set(seen.filter(Boolean))];
  return seen.map((view) => 'abcdef'[distinct.indexOf(view)] ?? '-').join('');
}

const record = (name: string, expr = 'up') => ({ record: name, expr });
const alert = (expr: string, more = {}) => ({ alert: `A${expr.length}`, expr, ...more });

it.each([
  ['independent rules', [record('x'), record('y'), alert('up')], 'aaa'],
  ['a rule that reads an earlier one', [record('x'), record('y', 'x'), record('z', 'x'), alert('z')], 'abbc'],
  ['a rule that reads a later one', [record('y', 'x'), record('x')], 'aa'],
  ['a rule that reads an empty result', [record('x', 'none'), alert('x')], 'aa'],
  ['a pattern of names', [record('x'), alert('count({__name__=~"x|y"})')], 'ab'],
  ['a rule that reads alerts', [alert('up'), record('x', 'count(ALERTS)')], 'ab'],
  ['a query in a template', [record('x'), alert('up', { annotations: { n: '{{ query "x" | len }}' } })], 'ab-'],
])('gives views to %s', async (_, rules, expected) => {
  expect(await viewsOf(rules)).toBe(expected);
});

it('begins each evaluation with a new view', async () => {
  expect(await viewsOf([record('x'), record('y')], 2)).toBe('aabb');
});

it('keeps the view once the evaluation is overdue, except for a rule that reads another', async () => {
  const { promise: overdue, resolve } = Promise.withResolvers<void>();
  const rules = [record('x'), record('y'), record('z'), record('w', 'y')];
  expect(await viewsOf(rules, 1, { overdue }, resolve)).toBe('aaab');
});

it('begins a new view when another group has filled a gap in what a rule reads', async () => {
  const other = simulate([record('input')], []).evaluator.rules[0]!;
  const { rule } = other.evaluator;
  const neighbours: Neighbours = (name) => (name === 'input' ? [{ id: rule.id, rule, state: other }] : []);
  const rules = [record('x'), record('y'), alert('input')];
  other.output = { sinceMs: 0 };
  expect(await viewsOf(rules, 1, { neighbours })).toBe('aaa');
  const fillGap = () => {
    other.output = undefined;
  };
  expect(await viewsOf(rules, 1, { neighbours }, fillGap)).toBe('aab');
});
