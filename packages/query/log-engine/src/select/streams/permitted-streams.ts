// Applies an account's policy to the streams of a summary, with the result that a test of the rows' resources has.
import { labelName, streamAttributes, unknownService } from '@signaldb/loki-streams';
import { type LabelTest, type Policy, resourceColumnOf } from '@signaldb/query-kit/policy';
import { overflowPaths } from '../../labels/overflow.ts';
import { type LogSummary, summarizedMetadata } from '../log-summary.ts';
import type { StreamTable } from './stream-table.ts';

/** Undefined if the policy tests an attribute that the resources of some rows may have outside their stream's labels. */
export function restrictedSummary(
  summary: LogSummary | undefined,
  { leaves }: { readonly leaves: { has(path: string): boolean } },
  policy: Policy,
): LogSummary | undefined {
  if (!summary) return undefined;
  const hasOverflow = leaves.has(overflowPaths('resource')[0]);
  const mayBeMetadata = (key: string): boolean =>
    !streamAttributes.has(key) &&
    (hasOverflow || leaves.has(resourceColumnOf(key))) &&
    (summary.info.otherNames.includes(labelName(key)) || summarizedMetadata.includes(labelName(key)));
  const isUndecided = policy.selectors.some((tests) =>
    tests.some(({ resourceKeys }) => resourceKeys.some(mayBeMetadata)),
  );
  return isUndecided ? undefined : { ...summary, policy };
}

/** Undefined if the streams don't decide: one that shows the default name of a service may have none. */
export function permittedStreams(
  table: StreamTable,
  streams: Uint32Array,
  { selectors }: Policy,
): Uint32Array | undefined {
  const mayPassDefault = ({ resourceKeys, matches }: LabelTest): boolean =>
    resourceKeys.includes('service.name') &&
    matches(unknownService) &&
    table.mayContain('service_name', unknownService);
  if (selectors.some((tests) => tests.some(mayPassDefault))) return undefined;
  const all = selectors.map((tests) => tests.map((test) => streamTest(table, test)));
  return streams.filter((stream) => all.some((tests) => tests.every((passes) => passes(stream))));
}

function streamTest(table: StreamTable, { resourceKeys, matches }: LabelTest): (stream: number) => boolean {
  const labels = [...new Set(resourceKeys.map(labelName))]
    .flatMap((name) => table.label(name) ?? [])
    .map(({ codes, texts }) => ({ codes, results: texts.map((text) => matches(text)) }));
  return (stream) => {
    for (const { codes, results } of labels) if (codes[stream] !== 0) return results[codes[stream]!]!;
    return false;
  };
}
