import { parseSeries } from '@signaldb/promql/notation';
import { stateOf } from '../evaluate/alerts.ts';
import type { Bounds } from '../evaluate/evaluation.ts';
import { GroupEvaluator } from '../evaluate/group-evaluator.ts';
import { neighboursIn } from '../evaluate/neighbours.ts';
import { RejectedSamplesError, type RuleStorage, UnavailableError } from '../evaluate/storage.ts';
import { readRuleGroup } from '../files/read-rules.ts';
import { groupOf } from '../files/rule-group.ts';
import { MemoryStorage } from '../unit-tests/memory-storage.ts';
import type { Watermark } from '../watermark/signal-watermark.ts';

export const minute = 60_000;

export const groupWith = (rules: readonly object[], more: object = {}) =>
  groupOf(readRuleGroup(JSON.stringify({ name: 'shop', rules, ...more }))!);

/** A group on series that have a sample at each of its evaluations. Its queries and writes can be made to fail. */
export function simulate(rules: readonly object[], input: readonly string[], more: object = {}) {
  const memory = new MemoryStorage();
  const options = {
    namespace: 'file',
    alertsMax: 3,
    externalUrl: '',
    externalLabels: [],
    receiverIds: [] as string[],
    removalGraceMs: minute,
  };
  const create = () => new GroupEvaluator(groupWith(rules, more), options);
  const startMs = create().nextTimeMs(1e12);
  for (const { labels, samples } of input.map(parseSeries)) memory.load(labels, samples, startMs, minute);
  const storage: RuleStorage = {
    query: (query) =>
      world.failing?.test(query.expr) ? Promise.reject(new UnavailableError('no querier')) : memory.query(query),
    async write(samples, timeMs) {
      if (world.failing?.test('write')) throw new Error('no acceptor');
      world.writes++;
      await memory.write(samples, timeMs);
      if (world.failing?.test('some samples')) throw new RejectedSamplesError('too many series');
    },
  };
  const world = {
    evaluator: create(),
    create,
    options,
    storage,
    startMs,
    /** The time of the last evaluation. */
    nowMs: startMs - minute,
    writes: 0,
    /** That of all signals. */
    watermark: { timeMs: Infinity, holes: [] } as Watermark,
    /** Matches the queries that fail, `write`, or `some samples`. */
    failing: undefined as RegExp | undefined,
    /** Evaluates several times. Returns a letter for the first alert of a rule after each: pending, firing, resolved or `-`. */
    async run(times: number, rule = 0, bounds: Bounds = {}): Promise<string> {
      let states = '';
      for (let i = 0; i < times; i++) {
        world.nowMs += minute;
        memory.nowMs = world.nowMs;
        const watermarks = { of: () => world.watermark, isUnreachable: false };
        await world.evaluator.evaluate(world.nowMs, storage, {
          watermarks,
          reportsWaitFor: (signal) => signal === 'metrics',
          ...bounds,
        });
        const [alert] = world.evaluator.rules.at(rule)!.alerts.values();
        states += alert ? stateOf(alert)[0] : '-';
      }
      return states;
    },
    /** The result of a query, as lines of label values and the value. */
    async read(expr: string, atMs?: number): Promise<string[]> {
      const timeMs: number = atMs ?? world.nowMs;
      memory.nowMs = Math.max(memory.nowMs, timeMs);
      const samples = await memory.query({ language: 'promql', expr, rangeMs: 0, timeMs });
      return samples.map(({ labels, value }) => [...labels.filter((_, i) => i % 2 === 1), value].join(' ')).sort();
    },
  };
  return world;
}

/** An alerting rule that fires while `load` is positive. */
export const high = { alert: 'High', expr: 'load > 0' };

/** Makes the rules of these groups visible to another evaluator. */
export const neighboursOf = (...groups: GroupEvaluator[]) =>
  neighboursIn(groups.map(({ group, state }) => ({ rules: group.rules, state })));

/** Returns the states of all alerts that an evaluator reports. */
export const statesOf = ({ reported }: GroupEvaluator) =>
  reported.flatMap(({ alerts }) => [...alerts.values()].map(stateOf));
