// When an alerting rule would have fired, by the state machine that evaluates it.
import { taskOf } from '@signaldb/query-kit';
import type { Rule, StringMap } from '../files/rule-group.ts';
import { pairsOf, type Sample } from '../templates/alert-template.ts';
import { type Alerts, nextAlerts, stateOf } from './alerts.ts';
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
  const slice = taskOf(signal);
  // By the start and the key of the alert.
  const episodes = new Map<string, Episode>();
  let alerts: Alerts = new Map();
  let labelChars = 0;
  function note(endedAtMs?: number): void {
    for (const [key, alert] of alerts) {
      if (stateOf(alert) === 'resolved') continue;
      const { activeAtMs, firedAtMs } = alert;
      const id = `${activeAtMs} ${key}`;
      if (!episodes.has(id)) for (const text of alert.labels) labelChars += text.length;
      const labels = episodes.get(id)?.labels ?? Object.fromEntries(pairsOf(alert.labels));
      episodes.set(id, { labels, activeAtMs, firedAtMs, endedAtMs });
    }
  }
  for await (const { timeMs, samples } of steps) {
    const matches = await evaluator.match(samples, { ...site, timeMs, query }, () => slice.pause());
    // Each active alert ends now, unless it is still active after this step.
    note(timeMs);
    alerts = nextAlerts(alerts, { ...rule, timeMs, matches });
    note();
    if (labelChars > labelCharsMax)
      throw new Error(`the alerts' labels have more than ${labelCharsMax} characters; shorten them or the time`);
    if (episodes.size > episodesMax)
      throw new Error(`there are more than ${episodesMax} alerts; choose a shorter time`);
    await slice.pause();
  }
  return [...episodes.values()];
}
