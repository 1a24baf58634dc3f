// When an alerting rule would have fired, by the state machine that evaluates it.
import { TimeSlice } from '@signaldb/query-kit';
import type { Rule, StringMap } from '../files/rule-group.ts';
import { pairsOf, type Sample } from '../templates/alert-template.ts';
import { type Alert, type Alerts, advance, stateOf } from './alerts.ts';
import { RuleEvaluator, type Site } from './rule-evaluator.ts';

/** A time in which an alert was pending, and then perhaps firing. Times are Unix times in milliseconds. */
export interface Episode {
  readonly labels: StringMap;
  readonly activeAtMs: number;
  readonly firedAtMs: number | undefined;
  /** Undefined if it lasts until the end of the preview. */
  readonly endedAtMs: number | undefined;
}

const episodesMax = 10_000;
const labelCharsMax = 8 << 20;

/** Replays the results of a rule's query, in the order of their times. @throws Error as an evaluation would fail */
export async function previewAlerts(
  rule: Rule,
  steps: AsyncIterable<{ readonly timeMs: number; readonly samples: readonly Sample[] }>,
  site: Site,
  signal?: AbortSignal,
): Promise<Episode[]> {
  const evaluator = new RuleEvaluator({ ...rule, annotations: {} });
  const query = () => Promise.reject(new Error('a preview cannot run queries in the templates of labels'));
  const alerts: Alerts = new Map();
  const endsMs = new Map<Alert, number | undefined>();
  const slice = new TimeSlice(signal);
  let open = new Set<Alert>();
  let labelChars = 0;
  for await (const { timeMs, samples } of steps) {
    const matches = await evaluator.match(samples, { ...site, timeMs, query }, () => slice.pause());
    advance(alerts, { ...rule, timeMs, matches });
    const active = new Set([...alerts.values()].filter((alert) => stateOf(alert) !== 'resolved'));
    for (const alert of active) if (!open.has(alert)) for (const text of alert.labels) labelChars += text.length;
    if (labelChars > labelCharsMax)
      throw new Error(`the alerts' labels have more than ${labelCharsMax} characters; shorten them or the time`);
    for (const alert of [...open, ...active]) endsMs.set(alert, active.has(alert) ? undefined : timeMs);
    if (endsMs.size > episodesMax) throw new Error(`there are more than ${episodesMax} alerts; choose a shorter time`);
    open = active;
    await slice.pause();
  }
  return Array.from(endsMs, ([{ labels, activeAtMs, firedAtMs }, endedAtMs]) => ({
    labels: Object.fromEntries(pairsOf(labels)),
    activeAtMs,
    firedAtMs,
    endedAtMs,
  }));
}
