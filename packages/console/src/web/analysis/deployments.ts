import { literalPattern } from '../model/queries.ts';
import type { Source } from './source.ts';

/** An annotation, such as one that a deployment has posted. */
export interface Deployment {
  readonly timeMs: number;
  readonly text: string;
  readonly tags: readonly string[];
}

/** A cause is looked for this long before its symptom. */
export const causeLeadMs = 15 * 60_000;

/** The annotations of the source's range that belong to no dashboard, the newest first. */
export async function loadDeployments({ get, fromMs, toMs }: Source): Promise<Deployment[]> {
  type Found = { time: number; text: string; tags: string[]; dashboardUID: string }[];
  const params = { from: Math.max(0, Math.floor(fromMs)), to: Math.ceil(toMs), limit: 500 };
  return (await get<Found>('api/annotations', params))
    .filter(({ dashboardUID }) => !dashboardUID)
    .map(({ time, text, tags }) => ({ timeMs: time, text, tags }));
}

/** Whether a tag or the text has the service's name as a word. */
export const namesService = ({ text, tags }: Deployment, service: string): boolean =>
  new RegExp(`(?<![\\w-])${literalPattern(service)}(?![\\w-])`, 'i').test([text, ...tags].join(' '));
