import { describe, expect, it } from '@jest/globals';
import { hourMs, type RollUpKind, type RollUpSegment } from '@signaldb/side-files/day-index';
import { indexIdOf } from '@signaldb/side-files/trace-index';
import { type DayPlan, HourHistory, nextMerge, planDays, type WantedHours } from './plan-roll-ups.ts';
import type { SpanFile } from './span-files.ts';

const day = 20_000;
const base = 24 * day;
const minuteMs = 60_000;
const plain = { name: 'plain' };
const paceAt = (hour: number, minutes = 0) => ({
  nowMs: (base + hour) * hourMs + minutes * minuteMs,
  roundMs: minuteMs,
});

const file = (name: string, first: number, last = first) =>
  ({ id: indexIdOf(name), minMs: (base + first) * hourMs, maxMs: (base + last + 1) * hourMs, isOwn: true }) as SpanFile;

/** One segment for each period of the files. */
const segmentsOf = (kind: RollUpKind, files: SpanFile[], bytes = 1): RollUpSegment[] =>
  planDays(kind, files, [])[0]!.missing.map(({ hours, digest }) => ({
    ...{ name: `${hours}`, kind: kind.name, bytes, revision: '', builtMs: paceAt(9).nowMs },
    baseHour: hours[0]!,
    digests: hours.map(() => digest),
  }));

const stored = [file('a', 0), file('b', 1), file('c', 2), file('d', 4, 6)];

it.each([
  ['nothing', plain, stored, []],
  ['late rows', plain, [...stored, file('late', 1)], [[1]]],
  ['a replaced file', plain, stored.with(0, file('other', 0)), [[0]]],
  ['late rows in merged hours', plain, [...stored, file('late', 5)], [[4, 5, 6]]],
  ['rows without a time', plain, [...stored, file('undated', -base, 9e5)], []],
  ['a file of two days', plain, [...stored, file('foreign', 23, 24)], []],
  ['a changed neighbour', { ...plain, readsNeighbours: true }, [...stored, file('late', 0)], [[1], [0]]],
  ['a new neighbour', { ...plain, readsNeighbours: true }, [...stored, file('late', 3)], [[4, 5, 6], [3], [2]]],
])('finds the hours to roll up after %s', (_, kind, files, expected) => {
  const [plan, ...others] = planDays(kind, files, segmentsOf(kind, stored));
  expect([plan!.missing.map(({ hours }) => hours.map((hour) => hour - base)), others]).toEqual([expected, []]);
});

describe('while late spans arrive', () => {
  const additive = { ...plain, isAdditive: true };
  const added = (name: string, sequence: number, rows: number) => ({ ...file(name, 0), sequence, rows });
  const sorted = [added('a', 1, 5000), added('b', 2, 5000)];
  const [segment] = segmentsOf(additive, sorted);
  /** The minute at which each alternative is due, if a late span arrives in each minute up to `lastMinute`. */
  function dueMinutes(files: SpanFile[], segments: RollUpSegment[], lastMinute: number) {
    const history = new HourHistory();
    const late = (minutes: number) => Array.from({ length: minutes }, (_, i) => added(`late ${i}`, 10 + i, 1));
    return Array.from({ length: lastMinute }, (_, i) => {
      const [{ missing, live }] = planDays(additive, [...files, ...late(i + 1)], segments) as [DayPlan];
      const minuteOf = (one: WantedHours) => (history.buildTimeMs(one, paceAt(2, i + 1)) - paceAt(2).nowMs) / minuteMs;
      return { used: live.length, due: missing.map((one) => [minuteOf(one), one.digest === segment!.digests[0]]) };
    }).at(-1);
  }

  it('rolls up the earlier files, although the hour never rests', () => {
    expect(dueMinutes(sorted, [], 20)).toEqual({
      used: 0,
      due: [
        [20.5, false],
        [11, true],
      ],
    });
  });

  it('keeps that roll-up, and builds the whole hour when it has rested for long', () => {
    expect(dueMinutes(sorted, [segment!], 20)).toEqual({ used: 1, due: [[80, false]] });
  });

  it('builds it again soon if many rows were late, or a file was replaced', () => {
    const soon = [
      [20.5, false],
      [11, false],
    ];
    expect(dueMinutes([...sorted, added('c', 3, 500)], [segment!], 20)).toEqual({ used: 1, due: soon });
    expect(dueMinutes(sorted.with(1, added('c', 3, 5000)), [segment!], 20)).toEqual({ used: 0, due: soon });
  });
});

describe('merges', () => {
  const mergeOf = (files: SpanFile[], segments: RollUpSegment[]) => {
    const { inputs, atMs } = nextMerge(planDays(plain, files, segments)[0]!, paceAt(9));
    return [inputs.length, atMs];
  };

  it('joins four hours at once, and fewer after the day', () => {
    expect(mergeOf(stored, segmentsOf(plain, stored))).toEqual([4, 0]);
    expect(mergeOf(stored, segmentsOf(plain, stored.slice(1)))).toEqual([3, paceAt(25).nowMs]);
    expect(mergeOf(stored, segmentsOf(plain, stored, 2 ** 30))[1]).toBe(Infinity);
  });

  it("keeps to a kind's own limit", () => {
    const [plan] = planDays({ ...plain, mergedBytesMax: 2 }, stored, segmentsOf(plain, stored));
    expect(nextMerge(plan!, paceAt(25)).inputs).toHaveLength(2);
  });

  it('writes a segment again without its expired hour', () => {
    const [second, first] = segmentsOf(plain, stored.slice(0, 2));
    const both = { ...first!, digests: [...first!.digests, ...second!.digests] };
    expect(mergeOf(stored.slice(0, 2), [both])[1]).toBe(Infinity);
    expect(mergeOf(stored.slice(1, 2), [both])).toEqual([1, paceAt(9, 10).nowMs]);
    expect(mergeOf(stored.slice(1, 2), [{ ...both, bytes: 2 ** 30 }])).toEqual([1, paceAt(12).nowMs]);
  });
});

it('waits for the end of an hour, longer after a change or a failure, and for other files if these are declined', () => {
  const history = new HourHistory();
  const wanted = (digest: number) => ({ hours: [base], digest });
  expect(history.buildTimeMs(wanted(1), paceAt(0))).toBe(paceAt(1, 15).nowMs);
  expect(history.buildTimeMs(wanted(2), paceAt(2))).toBe(paceAt(2, 0.5).nowMs);
  expect(history.buildTimeMs(wanted(2), { ...paceAt(2), isCompacting: true })).toBe(paceAt(2, 10).nowMs);
  history.noteBuild(wanted(2), 'failed', paceAt(2, 1));
  expect(history.buildTimeMs(wanted(2), paceAt(2, 2))).toBe(paceAt(2, 11).nowMs);
  history.noteBuild(wanted(2), 'declined', paceAt(3));
  expect(history.buildTimeMs(wanted(2), paceAt(3))).toBe(Infinity);
  expect(history.buildTimeMs(wanted(3), paceAt(3))).toBe(paceAt(3, 10).nowMs);
  expect(history.buildTimeMs({ hours: [base, base + 1], digest: 4 }, paceAt(4))).toBe(paceAt(4, 0.5).nowMs);
});
