import { expect, it } from '@jest/globals';
import { sortKeyOf } from '@signaldb/side-files/bundle';
import { type BundledFile, chooseBundles, digestOf } from './choose-bundles.ts';

const fileAt = (ms: number, uri = `s3://bucket/${ms}`): BundledFile => ({
  key: sortKeyOf(uri, ms),
  uri,
  bytes: 1,
  sideFiles: [],
  wanted: [],
  isSettled: ms < 300,
});
const filesUpTo = (length: number): BundledFile[] => Array.from({ length }, (_, ms) => fileAt(ms));
const files = filesUpTo(200);
const bundles = chooseBundles(files, []).missing.map((own, i) => ({
  name: `${i}`,
  first: own[0]!.key,
  last: own.at(-1)!.key,
  digest: digestOf(own),
  wanted: 0,
  parts: [],
}));

it.each([
  ['nothing', files, '012', []],
  ['new files, of which the last are not settled', filesUpTo(400), '012', [64]],
  ['a late file', files.toSpliced(71, 0, fileAt(70, 's3://bucket/late')), '02', [33, 32]],
  ['a rewritten file', files.with(70, fileAt(70, 's3://bucket/new')), '02', [64]],
  ['summaries on demand', files.with(0, { ...files[0]!, wanted: ['logSummary'] }), '012', [64]],
  ['retention', files.slice(10), '12', [54]],
  ['retention that leaves few files of a bundle', files.slice(60), '12', []],
  ['the removal of all files', [], '', []],
])('follows %s', (_, changed, kept, sizes) => {
  const { current, missing } = chooseBundles(changed, bundles);
  expect([current.map(({ name }) => name).join(''), missing.map(({ length }) => length)]).toEqual([kept, sizes]);
});
