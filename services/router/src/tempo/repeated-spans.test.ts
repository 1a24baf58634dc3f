import { expect, it } from '@jest/globals';
import { requests, toJson } from '@signaldb/otlp';
import { createSignalAppender } from '@signaldb/otlp-rows';
import { Task } from '@signaldb/runtime/scheduler';
import { resolveRepeatedIds } from './repeated-spans.ts';
import { otlpJson, traceBytes, traceJson } from './trace-by-id.ts';
import { encodeTrace } from './trace-spans.ts';

const id = (digit: string) => digit.padStart(16, '0');
const attribute = (key: string) => ({ key, value: { stringValue: key } });
const span = (name: string, own: string, parent: string, kind: number, more: object = {}) => ({
  ...{ traceId: 'a'.repeat(32), spanId: id(own), parentSpanId: id(parent), name, kind },
  ...more,
});

/** The name, id and parent id of each span in the answer. Each list of spans is stored in a batch of its own. */
async function shown(...lists: object[][]): Promise<string[]> {
  const batches = lists.map((spans) => {
    const appender = createSignalAppender({ signal: 'traces' });
    appender.append(Buffer.from(JSON.stringify({ resourceSpans: [{ scopeSpans: [{ spans }] }] })), 'json');
    appender.commit(1);
    return appender.seal()[0]!.batch;
  });
  const task = new Task(['queries', '']);
  const trace = await task.run(await task.run(resolveRepeatedIds(batches), encodeTrace), (encoded) => encoded);
  const resourceSpans = JSON.parse([...traceJson(trace, otlpJson, JSON.stringify)].join(''));
  expect(toJson(requests.traces, Buffer.concat(traceBytes(trace)))).toEqual({ resourceSpans });
  const [{ scopeSpans }] = resourceSpans as [{ scopeSpans: [{ spans: Record<string, string>[] }] }];
  return scopeSpans[0].spans.map((own) => `${own.name} ${own.spanId} ${own.parentSpanId ?? '-'}`.replaceAll('0', ''));
}

it('a server span with the id of its client span comes between it and its children', async () => {
  const spans = [span('root', '1', '0', 2), span('call', 'b', '1', 3), span('serve', 'b', '1', 2)];
  expect(await shown([...spans, span('query', 'c', 'b', 3)], [spans[2]!])).toEqual([
    'root 1 -',
    'call b 1',
    'serve 2 b',
    'query c 2',
  ]);
});

it('an identical span is shown once, and spans that differ are all kept', async () => {
  const work = (...keys: string[]) => span('work', 'b', '0', 1, { attributes: keys.map(attribute) });
  expect(await shown([work('x', 'y')], [work('y', 'x'), work('x', 'y')])).toEqual(['work b -']);
  expect(await shown([work('x', 'y'), work('x')])).toEqual(['work b -', 'work b -']);
});
