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
