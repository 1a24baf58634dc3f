import { gzipSync } from 'node:zlib';
import { expect, it } from '@jest/globals';
import { serializeTableMetadata } from '@signaldb/iceberg';
import { createTestTable } from '@signaldb/iceberg/testing/fixtures';
import { createMetadataFiles } from './metadata-files.ts';

it('reads compressed metadata, up to the limit for their text', async () => {
  const { catalog, store } = await createTestTable();
  const { metadata } = await catalog.loadTable('default', 'traces');
  const text = serializeTableMetadata(metadata);
  const uri = `${metadata.location}/metadata/00001-a.gz.metadata.json`;
  await store.put(store.keyOf(uri), gzipSync(text));
  expect(await createMetadataFiles(store).read(uri)).toEqual(metadata);
  await expect(createMetadataFiles(store, { metadataBytesMax: text.length - 1 }).read(uri)).rejects.toThrow(
    'is unreadable',
  );
});

it('keeps the metadata of many tables, so that looking at them needs no store', async () => {
  const { catalog, store } = await createTestTable();
  const { metadata } = await catalog.loadTable('default', 'traces');
  const files = createMetadataFiles(store);
  const locations = await Promise.all(Array.from({ length: 200 }, () => files.write(metadata, undefined)));
  await store.delete(locations.map((location) => store.keyOf(location)));
  for (const location of locations) expect(await files.read(location)).toBe(metadata);
});
