import type { Selection, SeriesSource } from '@signaldb/promql';
import { createMatcher } from '@signaldb/query-kit/patterns';
import { ownerLabel } from '@signaldb/query-kit/policy';

/** Leaves out the series that teams' rules have recorded, unless a selector names their label. */
export function withoutTeams(source: SeriesSource): SeriesSource {
  const hasNoOwner = createMatcher(ownerLabel, '=', '');
  function narrowed<T extends Selection>(selection: T): T {
    const { matchers } = selection;
    const namesOwner = matchers.some(({ name }) => name === ownerLabel);
    return namesOwner ? selection : { ...selection, matchers: [...matchers, hasNoOwner] };
  }
  return {
    select: (selection) => source.select(narrowed(selection)),
    walk: source.walk && ((walk) => source.walk!(narrowed(walk))),
  };
}
