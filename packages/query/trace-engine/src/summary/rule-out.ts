// Lets a search skip row groups: if no group of a block meets a condition, none of its spans does.
import { isEmpty, taskOf } from '@signaldb/query-kit';
import { type FieldExpression, joined } from '@signaldb/traceql';
import type { SpanGroup } from '../run/span-group.ts';
import { partNames, type SpanSummary } from '../run/summary-format.ts';
import { isIn } from './find-blocks.ts';
import { conjunctsOf, needsOf, type SpanBlock, selectPossibleGroups, setsFor } from './read-summary.ts';

/** This grouping set has the most columns. */
const set = 'operations';

/** A summary takes two requests to the store, and a row group one. So it pays only for more than two of a file's. */
export const ofLargeFiles = (groups: readonly SpanGroup[]): SpanGroup[] =>
  [...Map.groupBy(groups, ({ summary }) => summary).values()].filter((own) => own.length > 2).flat();

/** Returns the row groups whose summaries show that no span meets the condition. */
export async function ruleOut(
  groups: readonly SpanGroup[],
  condition: FieldExpression,
  signal: AbortSignal | undefined,
): Promise<SpanGroup[]> {
  const conjuncts = conjunctsOf(condition).flatMap((conjunct) => {
    const needs = needsOf([conjunct]);
    return needs ? [{ conjunct, needs }] : [];
  });
  if (conjuncts.length === 0) return [];
  const slice = taskOf(signal);
  const inFile = async (summary: SpanSummary, own: readonly SpanGroup[]): Promise<SpanGroup[]> => {
    const blocks = summary.blocks.filter((block) => own.some((group) => isIn([block], group)));
    const parts = await summary.read(partNames.groups(set), blocks);
    const empty: SpanBlock[] = [];
    for (const [i, part] of parts?.entries() ?? []) {
      await slice.pause();
      const block = blocks[i]!;
      const operands = conjuncts
        .filter(({ needs }) => setsFor(summary, block, needs, [set]).length > 0)
        .map(({ conjunct }) => conjunct);
      // Then the set may also lack the attributes that the policy tests.
      if (operands.length === 0) continue;
      const { selected } = selectPossibleGroups({ summary, block, set }, part, joined('&&', operands));
      if (isEmpty(selected)) empty.push(block);
    }
    return own.filter((group) => isIn(empty, group));
  };
  const summaries = new Map(await Promise.all(groups.map(async (group) => [group, await group.summary?.()] as const)));
  const found = [...Map.groupBy(groups, (group) => summaries.get(group)?.blocks).values()].map((own) => {
    const summary = summaries.get(own[0]!);
    return summary ? inFile(summary, own) : [];
  });
  return (await Promise.all(found)).flat();
}
