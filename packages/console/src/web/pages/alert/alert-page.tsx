// The page of one alert, to which its notifications link. Each part loads by itself, so that a slow one hides no other.
import { useEffect, useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import { loadAlertChanges } from '../../analysis/alert/causes.ts';
import { aroundStart, loadAlertEvents } from '../../analysis/alert/events.ts';
import { loadAlertLines, subjectsOf } from '../../analysis/alert/examples.ts';
import { type FoundAlert, findAlert, loadFirings, periodOfAlert } from '../../analysis/alert/find-alert.ts';
import { loadAlertDifferences, loadAlertTraces } from '../../analysis/alert/traces.ts';
import { faultPeriod, loadAlertValues } from '../../analysis/alert/values.ts';
import type { Period } from '../../analysis/samples.ts';
import { wholeSourceOf } from '../../client/tempo.ts';
import { useLoad } from '../../client/use-load.ts';
import { param, refresh, setDefaults, view } from '../../client/view.ts';
import { errorColor } from '../../model/series.ts';
import type { ChartEvent } from '../../ui/chart.tsx';
import { Empty, Loaded, Notice } from '../../ui/states.tsx';
import { refreshMs } from '../alerts/rule-parts.tsx';
import { Values } from '../alerts/values.tsx';
import { Objectives } from '../objectives/objectives.tsx';
import { ChangesPanel } from '../start/changes.tsx';
import { Differences, Events, Firings, Lines, Traces } from './evidence.tsx';
import { Details, Heading } from './heading.tsx';

const sourceIn = (period: Period, signal: AbortSignal) => ({ ...wholeSourceOf(signal), ...period });

/** The URL has the alert's `name`, its labels as `l.NAME`, and the start of one firing as `since`. */
export function AlertPage() {
  const pairs = [...view.params].flatMap(([name, value]) => (name.startsWith('l.') ? [[name.slice(2), value]] : []));
  const labels = { ...Object.fromEntries(pairs), alertname: param('name') };
  const sinceMs = /^\d{13}$/.test(param('since')) ? Number(param('since')) : undefined;
  const key = JSON.stringify([labels, sinceMs]);
  const load = useLoad((signal) => findAlert(wholeSourceOf(signal), labels, sinceMs), [key], {
    everyMs: refreshMs,
  });
  // A phone often loses its connection for a moment, which shouldn't empty the page.
  const last = useMemo((): { alert?: FoundAlert } => ({}), [key]);
  if (load.data) last.alert = load.data;
  const { alert } = last;
  if (!alert) return <Loaded load={load}>{() => null}</Loaded>;
  if (!param('name') || !(alert.rule || alert.sinceMs)) return <Empty icon="bell" title="There is no such alert" />;
  return (
    <>
      {load.error && <Notice>The state may be outdated: {load.error}</Notice>}
      <Alert key={key} alert={alert} />
    </>
  );
}

function Alert({ alert }: { alert: FoundAlert }) {
  const { nowMs } = view;
  const period = periodOfAlert(alert, nowMs);
  const isUpToNow = period.toMs === nowMs;
  const from = isUpToNow ? `now-${(nowMs - period.fromMs) / 60_000}m` : String(period.fromMs);
  const to = isUpToNow ? 'now' : String(period.toMs);
  useLayoutEffect(() => setDefaults({ from, to, refresh: '' }), [from, to]);
  // The state is polled, but the time stands still. It moves on when the alert ends or begins again.
  const shownStart = useRef(alert.active?.activeAt);
  useEffect(() => {
    if (shownStart.current !== alert.active?.activeAt) refresh();
    shownStart.current = alert.active?.activeAt;
  }, [alert.active?.activeAt]);

  // The chosen range applies only to the chart. All else follows from the alert's own times.
  const inputs = [alert.labels, alert.sinceMs, alert.rule?.query];
  const ownRange = { isLoading: !param('from') && view.from !== from };
  const values = useLoad((signal) => loadAlertValues(sourceIn(period, signal), alert), inputs, { after: ownRange });
  const hasRange = param('from') !== '';
  const inRange = useLoad(
    async (signal) => (hasRange ? loadAlertValues(wholeSourceOf(signal), alert) : []),
    [inputs, hasRange],
  );
  const fault = faultPeriod(alert, values.data ?? [], nowMs);
  const around = aroundStart(fault, nowMs);
  const afterValues = { after: values };
  const lines = useLoad((signal) => loadAlertLines(sourceIn(fault, signal), alert), inputs, afterValues);
  const traces = useLoad((signal) => loadAlertTraces(sourceIn(fault, signal), alert), inputs, afterValues);
  const changes = useLoad((signal) => loadAlertChanges(sourceIn(around, signal), alert), inputs, afterValues);
  const suspect = changes.data?.services[0]?.service ?? lines.data?.lines[0]?.labels.service_name;
  const loadEvents = (signal: AbortSignal, of?: string) =>
    loadAlertEvents(sourceIn(around, signal), alert, fault.fromMs, of);
  // The alert's own events don't wait for the changes, which may add those of another service.
  const ownEvents = useLoad((signal) => loadEvents(signal), inputs, afterValues);
  const isOther = suspect !== undefined && !subjectsOf(alert).some((one) => one.service === suspect);
  const allEvents = useLoad(async (signal) => (isOther ? loadEvents(signal, suspect) : undefined), [inputs, suspect], {
    after: { isLoading: changes.isLoading || lines.isLoading },
  });
  const events = {
    ...ownEvents,
    data: allEvents.data ?? ownEvents.data,
    isLoading: ownEvents.isLoading || allEvents.isLoading,
  };
  const differences = useLoad(
    (signal) => loadAlertDifferences(sourceIn(fault, signal), alert, traces.data ?? null),
    inputs,
    { after: traces },
  );
  const firings = useLoad((signal) => loadFirings(wholeSourceOf(signal), alert, nowMs), inputs, afterValues);
  const { objective, service_name: service } = alert.labels;
  const marked: ChartEvent[] = events.data?.events.filter(({ kind }) => ['deployment', 'version'].includes(kind)) ?? [];
  if (alert.sinceMs) marked.push({ timeMs: alert.sinceMs, text: 'The alert began', color: errorColor });
  return (
    <>
      <Heading alert={alert} firings={firings.data ?? []} />
      <ChangesPanel load={changes} period={around} />
      <Differences load={differences} />
      <div class="columns two">
        <Events alert={alert} faultMs={fault.fromMs} load={events} />
        <Values rule={alert.rule} load={hasRange ? inRange : values} events={marked} />
        <Lines load={lines} />
        <Traces load={traces} />
      </div>
      {objective && service && <Objectives service={service} name={objective} />}
      <div class="columns two">
        <Firings alert={alert} load={firings} />
        <Details alert={alert} />
      </div>
    </>
  );
}
