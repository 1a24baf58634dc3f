import v8 from 'node:v8';
import vm from 'node:vm';
import { expect, it } from '@jest/globals';
import { createSignalAppender } from '../index.ts';

/** A request of 10 spans, each of which has 20 attributes that no other span has. */
function request(name: string, traceId: string): Uint8Array {
  const spans = Array.from({ length: 10 }, (_, i) => ({
    traceId,
    spanId: '2222222222222222',
    attributes: Array.from({ length: 20 }, (_, j) => ({ key: `${name}.${i}.${j}`, value: { intValue: j } })),
  }));
  return Buffer.from(JSON.stringify({ resourceSpans: [{ scopeSpans: [{ spans }] }] }));
}

// An acceptor without a writer decodes each request to check it, and rolls it back.
it.each([
  ['rejected', ''],
  ['rolled back', '11111111111111111111111111111111'],
])('keeps little of the attributes of rows that were %s', (_, traceId) => {
  const appender = createSignalAppender({ signal: 'traces' });
  v8.setFlagsFromString('--expose-gc');
  const collectGarbage = vm.runInNewContext('gc') as () => void;
  const used = () => {
    for (let i = 0; i < 2; i++) collectGarbage();
    const { heapUsed, external } = process.memoryUsage();
    return heapUsed + external;
  };
  const append = (count: number) => {
    for (let i = 0; i < count; i++) {
      appender.append(request(`${count}.${i}`, traceId), 'json');
      appender.rollback();
    }
  };
  append(2);
  const before = used();
  append(100);
  expect(used() - before).toBeLessThan(4 << 20);
  expect(appender.rows).toBe(0);
});
