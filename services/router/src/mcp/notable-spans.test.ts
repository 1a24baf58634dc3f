import { expect, it, jest } from '@jest/globals';
import { spanTree } from '@signaldb/console/analysis';
import { WireWriter } from '@signaldb/otlp';
import { createSignalAppender } from '@signaldb/otlp-rows';
import { Task } from '@signaldb/runtime/scheduler';
import { RecordBatch } from 'apache-arrow';
import { countOf } from '../tempo/trace-spans.ts';
import { loadNotableSpans, type TracePart } from './notable-spans.ts';

const idOf = (number: number): string => number.toString(16).padStart(16, '0');
const timeOf = (ms: number): string => String(1_767_225_600_000_000_001n + BigInt(ms) * 1_000_000n);

function span(id: number, parent: number, fromMs: number, toMs: number, more: object = {}) {
  const times = { startTimeUnixNano: timeOf(fromMs), endTimeUnixNano: timeOf(toMs) };
  const ids = { traceId: 'a'.repeat(32), spanId: idOf(id), ...(parent > 0 && { parentSpanId: idOf(parent) }) };
  return { ...ids, ...times, name: `span ${id}`, ...more };
}

function outlineOf({ schema, data }: RecordBatch): RecordBatch {
  const names = ['span_id', 'parent_span_id', 'start_time', 'duration_ns', 'status_code'];
  return new RecordBatch(Object.fromEntries(names.map((name) => [name, data.children[schema.names.indexOf(name)]!])));
}

/** Each list of spans is stored in a batch of its own. */
async function notable(lists: object[][], spansMax: number, wanted?: number, lostId?: string) {
  const batches = lists.map((spans) => {
    const appender = createSignalAppender({ signal: 'traces' });
    appender.append(Buffer.from(JSON.stringify({ resourceSpans: [{ scopeSpans: [{ spans }] }] })), 'json');
    appender.commit(1);
    return appender.seal()[0]!.batch;
  });
  using opened = jest.spyOn(WireWriter.prototype, 'open');
  const wholeRows: number[] = [];
  async function read({ outlineAbove = Infinity, spanIds }: TracePart) {
    if (countOf(batches) > outlineAbove) return { batches: batches.map(outlineOf), outcome: 0 };
    const rowsOf = (id: string) =>
      batches.flatMap((batch) => {
        const row = id === lostId ? -1 : batch.getChild('span_id')!.indexOf(id);
        return row < 0 ? [] : [batch.slice(row, row + 1)];
      });
    const own = spanIds?.flatMap(rowsOf) ?? batches;
    wholeRows.push(countOf(own));
    return { batches: own, outcome: 0 };
  }
  const task = new Task(['queries', '']);
  const found = (await loadNotableSpans(read, task, spansMax, wanted ? idOf(wanted) : undefined)).found!;
  const rows = spanTree(found.trace).rows.filter((row) => found.selfMs.has(row.span));
  const shown = rows.map(({ span, depth, offsetMs }) => [span.name, depth, offsetMs, found.selfMs.get(span)]);
  return { shown, total: found.total, wholeRows, messages: opened.mock.calls.length };
}

it('shows the root, the wanted span, the deepest failure and the slowest spans, and encodes hardly more', async () => {
  const leaves = Array.from({ length: 3000 }, (_, i) => span(100 + i, 2, 10 + i, 11 + i));
  const failed = { status: { code: 2 } };
  const others = [span(1, 0, 0, 9000), span(2, 1, 5, 3015, failed), span(3, 1, 4000, 8000), span(4, 3, 5000, 5001)];
  const lists = [leaves.slice(1000), [...others, span(5, 4, 5000, 5001, failed)], leaves.slice(0, 1000)];
  const { shown, total, messages, wholeRows } = await notable(lists, 5, 2600);
  expect(shown).toEqual([
    ['span 1', 0, 0, 9000 - 3010 - 4000],
    ['span 2', 1, 5, 10],
    ['span 2600', 2, 2510, 1],
    ['span 3', 1, 4000, 3999],
    ['span 5', 3, 5000, 1],
  ]);
  expect(total).toBe(3005);
  expect(messages).toBeLessThan(30);
  expect(wholeRows).toEqual([6]);
});

it.each([
  ['a span is stored twice', [span(1, 0, 0, 9000)], undefined, [2102]],
  ['a chosen span is missing from the second response', [], idOf(1), [0, 2101]],
])('reads a large trace whole if %s', async (_, more, lostId, wholeRows) => {
  const leaves = Array.from({ length: 2100 }, (_, i) => span(100 + i, 1, i, i + 1));
  const found = await notable([[span(1, 0, 0, 9000), ...leaves, ...more]], 1, undefined, lostId);
  expect(found).toMatchObject({ shown: [['span 1', 0, 0, 6900]], total: 2101, wholeRows });
});

it('places spans with repeated ids, without a parent, in a cycle and without a start as the console does', async () => {
  const spans = [
    ...[span(1, 0, 0, 100), span(2, 1, 10, 50, { kind: 3 }), span(2, 1, 20, 40, { kind: 2 }), span(6, 2, 25, 30)],
    ...[span(7, 9, 60, 70), span(10, 11, 71, 80), span(11, 10, 72, 75), span(12, 1, 0, 90, { startTimeUnixNano: '0' })],
  ];
  const { shown, total } = await notable([spans, [spans[3]!]], 50);
  expect(shown).toEqual([
    ['span 1', 0, 0, 60],
    ['span 2', 1, 10, 20],
    ['span 2', 2, 20, 15],
    ['span 6', 3, 25, 5],
    ['span 12', 1, 90, 0],
    ['span 7', 0, 60, 10],
    ['span 10', 0, 71, 6],
    ['span 11', 1, 72, 3],
  ]);
  expect(total).toBe(8);
});
