// The services that changed around the start of an alert.
import { loadChangedServices } from '../changes/change-ranking.ts';
import type { Source } from '../source.ts';
import { subjectsOf } from './examples.ts';
import type { FoundAlert } from './find-alert.ts';

interface Changed {
  readonly service: string;
  readonly changes: readonly { readonly explainedBy: string | undefined }[];
}

/** Moves a service and those whose changes it follows to the front, because another fault may rank higher. */
export function causesFirst<T extends Changed>(ranked: readonly T[], service: string | undefined): T[] {
  const related = new Set([service]);
  for (const name of related)
    for (const { explainedBy } of ranked.find((one) => one.service === name)?.changes ?? []) related.add(explainedBy);
  return ranked.toSorted((a, b) => Number(related.has(b.service)) - Number(related.has(a.service)));
}

/** The changes in the source's range, the likeliest cause of this alert first. */
export async function loadAlertChanges(source: Source, alert: FoundAlert) {
  const found = await loadChangedServices(source, { reachesBack: false });
  found.services = causesFirst(found.services, subjectsOf(alert).find(({ service }) => service)?.service);
  return found;
}
