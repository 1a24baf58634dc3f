// Compares SignalDB's pages with those of Prometheus, as Alertmanager's webhook got them.
import type { PostedAlert, Receiver } from '../../system/rule-client.ts';
import type { Situation } from './situations.ts';

/** At `atMs`, a query found the samples up to `samplesMs`. */
export interface Reading {
  readonly atMs: number;
  readonly samplesMs: number;
}

/** A situation as it has happened. It lasts until the next one begins. */
export interface Period extends Omit<Situation, 'run'> {
  readonly fromMs: number;
}

const delayMsMax = 30_000;
const leaseMs = 6000;
const alarmMsMax = 180_000;

/** The first notification about each alert of one sender. */
export function pagesOf(
  { requests }: Receiver,
  source: 'prometheus' | undefined,
  status = 'firing',
): Map<string, number> {
  const pages = new Map<string, number>();
  for (const { body, atMs } of requests.toReversed())
    for (const alert of body.alerts as PostedAlert[])
      if (alert.labels.source === source && alert.status === status)
        pages.set(`${alert.labels.alertname} ${alert.labels.id ?? ''}`.trim(), atMs);
  return pages;
}

/** Judges the pages up to `endMs`. Returns the violations, and the longest delay in each situation. */
export function judge(receiver: Receiver, periods: readonly Period[], readings: readonly Reading[], endMs: number) {
  const wanted = pagesOf(receiver, 'prometheus');
  const got = pagesOf(receiver, undefined);
  const violations: string[] = [];
  const delaysMs = new Map(periods.map(({ name }) => [name, 0]));
  for (const [page, pagedMs] of wanted) {
    if (pagedMs > endMs) continue;
    const gotMs = got.get(page) ?? Infinity;
    // The two evaluate at different moments, so a page just before a fault may fall into it.
    const { name, cutsOff, addsLease } = periods.findLast(({ fromMs }) => fromMs <= Math.min(gotMs, pagedMs + 15_000))!;
    const readableAt = (timeMs: number) => readings.find(({ samplesMs }) => samplesMs >= timeMs)?.atMs ?? timeMs;
    const readableMs = readableAt(pagedMs);
    const nextMs = readableAt(pagedMs + 10_000);
    const wasInterrupted = nextMs - readableMs > 20_000;
    const delayMs = gotMs - (cutsOff ? (wasInterrupted ? nextMs : readableMs) : pagedMs);
    delaysMs.set(name, Math.max(delaysMs.get(name)!, delayMs));
    if (delayMs > delayMsMax + (addsLease ? leaseMs : 0)) violations.push(`${name}: ${page} came after ${delayMs} ms`);
  }
  // At the end, SignalDB may have paged for faults that Prometheus is about to.
  const idOf = (page: string) => Number(page.split(' ')[1] ?? -1);
  const lastId = Math.max(...[...wanted.keys()].map(idOf));
  const isAhead = (page: string) => idOf(page) > lastId - 3;
  for (const [page, atMs] of got)
    if (!isAhead(page) && !wanted.has(page) && !page.startsWith('SignalDB'))
      violations.push(`${periods.findLast(({ fromMs }) => fromMs <= atMs)!.name}: ${page} is a false page`);
  if (pagesOf(receiver, undefined, 'resolved').has('Lasting')) violations.push('Lasting was resolved');
  const alarmsMs = receiver.requests
    .filter(({ body }) => body.status === 'firing' && body.commonLabels.alertname === 'SignalDBRulesWaiting')
    .map(({ atMs }) => atMs);
  for (const { name, fromMs } of periods.filter(({ raisesAlarm }) => raisesAlarm))
    if (!alarmsMs.some((atMs) => atMs > fromMs && atMs < fromMs + alarmMsMax))
      violations.push(`${name}: no alert says so`);
  return { violations, delaysMs, pages: wanted.size };
}
