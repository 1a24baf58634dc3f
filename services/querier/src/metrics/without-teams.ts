import type { SeriesSource } from '@signaldb/promql';
import { createMatcher } from '@signaldb/query-kit/patterns';
import { ownerLabel } from '@signaldb/query-kit/policy';

/** Leaves out the series that teams' rules have recorded, unless a selector names their label. */
export function withoutTeams(source: SeriesSource): SeriesSource {
  const hasNoOwner = createMatcher(ownerLabel, '=', '');
  return {
    select(selection) {
      const { matchers } = selection;
      const namesOwner = matchers.some(({ name }) => name === ownerLabel);
      return source.select(namesOwner ? selection : { ...selection, matchers: [...matchers, hasNoOwner] });
    },
  };
}
