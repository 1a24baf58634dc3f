// When alerts were pending or firing: by the series ALERTS for a stored rule, and by a preview for a draft.
import { matcher } from '../queries.ts';
import type { Labels, Series } from '../series.ts';

export interface AlertPeriod {
  readonly labels: Labels;
  readonly state: 'pending' | 'firing';
  readonly fromMs: number;
  readonly toMs: number;
}

/** An alert of a preview. */
export interface Episode {
  readonly labels: Labels;
  readonly activeAtMs: number;
  readonly firedAtMs?: number;
  readonly endedAtMs?: number;
}

export const periodsOfEpisodes = (episodes: readonly Episode[], endMs: number): AlertPeriod[] =>
  episodes.flatMap(({ labels, activeAtMs, firedAtMs, endedAtMs = endMs }) => {
    const pending: AlertPeriod = { labels, state: 'pending', fromMs: activeAtMs, toMs: firedAtMs ?? endedAtMs };
    if (firedAtMs === undefined) return [pending];
    const firing: AlertPeriod = { labels, state: 'firing', fromMs: firedAtMs, toMs: endedAtMs };
    return firedAtMs > activeAtMs ? [pending, firing] : [firing];
  });

/** Rules may share a name and differ in their labels. The range finds alerts that began and ended within a step. */
export function historyQuery(rule: { name: string; labels: Labels }, stepSeconds: number): string {
  const fixed = Object.entries({ ...rule.labels, alertname: rule.name }).filter(([, value]) => !value.includes('{{'));
  const selector = `ALERTS{${fixed.map(([name, value]) => matcher(name, value)).join(', ')}}`;
  return `${selector} or last_over_time(${selector}[${stepSeconds}s])`;
}

/** Joins neighbouring samples of ALERTS. Each stands for the step before its time. */
export function periodsOfSeries(series: readonly Series[], stepSeconds: number): AlertPeriod[] {
  return series.flatMap(({ labels: { __name__: _, alertstate, ...labels }, points }) => {
    const times = [...points.keys()];
    const starts = times.filter((time) => !points.has(time - stepSeconds));
    const ends = times.filter((time) => !points.has(time + stepSeconds));
    const state = alertstate === 'firing' ? 'firing' : 'pending';
    return starts.map((start, i) => ({ labels, state, fromMs: (start - stepSeconds) * 1000, toMs: ends[i]! * 1000 }));
  });
}
