import { expect, it } from '@jest/globals';
import { planFiles, replaceFiles } from '@signaldb/iceberg';
import { logEntryRows } from '@signaldb/protocol';
import { TestQuerier } from '../testing/test-querier.ts';
import { TestWorld } from '../testing/test-world.ts';

const startNs = 1_767_225_600_000_000_000n;

async function commitLine(world: TestWorld, line: string, timeNs = startNs): Promise<void> {
  const resource = { attributes: [{ key: 'service.name', value: { stringValue: 'shop' } }] };
  const logRecords = [{ timeUnixNano: String(timeNs), body: { stringValue: line } }];
  await world.write('logs', { resourceLogs: [{ resource, scopeLogs: [{ logRecords }] }] });
  await world.commit();
  await world.forgetHot();
}

/** Replaces the table's only file by a copy, as a compaction would. Returns the copy's key. */
async function rewriteFile({ catalog, store }: TestWorld): Promise<string> {
  const { metadata } = await catalog.loadTable('default', 'logs');
  const { file } = (await planFiles({ metadata, store })).files[0]!;
  const copy = `${metadata.location}/data/compacted.parquet`;
  await store.put(store.keyOf(copy), await store.get(store.keyOf(file['file-path'])));
  const add = [{ ...file, 'file-path': copy }];
  await replaceFiles({ catalog, store, ns: 'default', table: 'logs', remove: [file], add });
  return store.keyOf(copy);
}

it.each([
  ['sends each line once if a compaction and a commit fall between two listings', false],
  ['does not read the compacted file then, unless it may have the new lines too', true],
])('%s', async (_, isLater) => {
  const world = await TestWorld.open();
  const querier = new TestQuerier(world);
  try {
    await commitLine(world, 'first');
    const ticket = { kind: 'log_tail', q: '{service_name="shop"}', start: startNs } as const;
    const lines: string[] = [];
    for await (const { batch } of querier.stream(ticket, new AbortController().signal)) {
      lines.push(...logEntryRows.parse(batch!).map(({ line }) => line));
      if (lines.length > 1) break;
      const key = await rewriteFile(world);
      if (isLater) await world.store.put(key, Buffer.from('no Parquet file'));
      await commitLine(world, 'second', isLater ? startNs + 1n : startNs);
    }
    expect(lines).toEqual(['first', 'second']);
  } finally {
    await querier.close();
    await world.close();
  }
});
