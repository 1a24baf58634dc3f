// The panel "What changed": the services that differ from the time before, or all changes of one service.
import { useState } from 'preact/hooks';
import { changeKinds } from '../../analysis/changes/change-kinds.ts';
import { confinementText, loadChangedServices, type RankedChange } from '../../analysis/changes/change-ranking.ts';
import { isErrorLine, isRejected } from '../../analysis/changes/changes.ts';
import { causeLeadMs, type Deployment, namesService } from '../../analysis/deployments.ts';
import { orLastDay } from '../../analysis/long-ranges.ts';
import type { Period } from '../../analysis/samples.ts';
import { serviceField } from '../../analysis/services.ts';
import { filteredLink } from '../../client/service-filter.ts';
import { sourceOf } from '../../client/tempo.ts';
import { type Load, useLoad } from '../../client/use-load.ts';
import { param, view } from '../../client/view.ts';
import { formatMoment, formatSecond, formatShare } from '../../model/format.ts';
import { matcher, quote } from '../../model/queries.ts';
import { colorOf } from '../../model/series.ts';
import { Sparkline } from '../../ui/chart.tsx';
import { Button } from '../../ui/controls.tsx';
import { Badge, Panel } from '../../ui/panel.tsx';
import { SampleNotice } from '../../ui/sample-notice.tsx';
import { Loaded, Notice } from '../../ui/states.tsx';
import { ServiceLink } from './requests.tsx';
import { useDeployments } from './use-deployments.ts';

const [servicesAtFirst, changesOfEach, changesOfOne] = [4, 2, 5];
/** Finding changes takes seven counts over twice the range. After this time, a long range gives way to its last day. */
const patienceMs = 10_000;

const periodOf = ({ fromMs, toMs }: RankedChange) => ({ from: fromMs, to: toMs ?? (view.to === 'now' ? '' : view.to) });

/** The traces or log lines that show a change. */
function evidenceOf(change: RankedChange): string {
  const { kind, service, parent = '', name = '', filter: clientSpans = 'kind = client' } = change;
  const period = periodOf(change);
  const filter = matcher('service_name', service);
  const ofPart = (change.confinedTo ?? []).map(({ attribute, value }) => `resource.${attribute} = ${quote(value)}`);
  const traces = (params: Readonly<Record<string, string>>) =>
    filteredLink('traces', {
      ...period,
      service,
      ...params,
      filter: [params.filter ?? '', ...(params.service ? [] : ofPart)],
    });
  const callsBy = (caller: string) => ({ filter: `parent.${serviceField} = ${quote(caller)}`, order: 'duration' });
  switch (kind) {
    case 'errors':
    case 'recovery':
      return traces({ status: 'error' });
    case 'rejected':
      return traces({ filter: isRejected });
    case 'failedCalls':
      return traces({ service: parent, filter: clientSpans, status: 'error' });
    case 'failedCallsOut':
    case 'moreFailedCalls':
      return traces({ filter: clientSpans, status: 'error' });
    case 'slowCalls':
    case 'longerCalls':
      return traces({ filter: clientSpans, order: 'duration' });
    case 'errorLines':
      return filteredLink('logs', { ...period, filter: [filter, isErrorLine] });
    case 'exceptions':
      return filteredLink('exceptions', { service, group: JSON.stringify([service, name]) });
    case 'ownTime':
    case 'duration':
      return traces({ order: 'duration' });
    case 'queueWait':
      return traces({ filter: 'kind = consumer', order: 'duration' });
    case 'transit':
      return traces(callsBy(parent));
    case 'transitOut':
      return traces({ service: name, ...callsBy(service) });
    case 'skipped':
    case 'repeated':
      return traces({ name: parent });
    case 'fewerLines':
    case 'quieter':
    case 'louder':
      return filteredLink('logs', { filter, shape: 'patterns' });
    case 'fewerRequests':
    case 'moreRequests':
      return filteredLink('traces', { service });
  }
}

function timesOf({ fromMs, toMs }: RankedChange): string {
  const isToday = view.nowMs - Math.min(fromMs, view.range.fromMs) < 43_200_000;
  const time = (ms: number) => formatSecond(ms).slice(...(isToday ? [11] : [5, 16]));
  return toMs === undefined ? `since ${time(fromMs)}` : `${time(fromMs)} to ${time(toMs)}`;
}

function ChangeRow({ change, period }: { change: RankedChange; period: Period }) {
  const { title, format } = changeKinds[change.kind];
  const { service, before, after, explainedBy } = change;
  const fromMs = change.fromMs < period.fromMs ? change.fromMs - (period.toMs - change.fromMs) / 2 : period.fromMs;
  const points = new Map([...change.points].filter(([time]) => time * 1000 > fromMs));
  return (
    <a class="change" href={evidenceOf(change)}>
      <span class="what">
        {title(change)} {explainedBy !== undefined && <span class="muted">· follows {explainedBy}</span>}
        {confinementText(change) && <strong>· only {confinementText(change)}</strong>}
      </span>
      <span class="values">
        {format(before, 2)} → <strong>{format(after, 2)}</strong>
      </span>
      <span class="muted">{timesOf(change)}</span>
      <Sparkline line={{ name: service, color: colorOf(service), points }} period={{ ...period, fromMs }} />
    </a>
  );
}

const deploymentRows = (deployments: readonly Deployment[]) =>
  deployments.slice(0, changesOfEach).map(({ timeMs, text }) => (
    <p key={`${timeMs} ${text}`} class="change deployment">
      <span class="what">
        <Badge>deployment</Badge> {text.slice(0, 200)}
      </span>
      <span class="muted">at {formatMoment(timeMs)}</span>
    </p>
  ));

/** Begins before the change, because its cause does. A pattern is new only against earlier lines, so some data is left. */
function patternsLink(change: RankedChange): string {
  const firstMs = Math.min(...change.points.keys()) * 1000;
  const from = Math.round(Math.max(change.fromMs - causeLeadMs, (firstMs + change.fromMs) / 2));
  return filteredLink('logs', {
    ...periodOf(change),
    from,
    filter: matcher('service_name', change.service),
    shape: 'patterns',
  });
}

/** The changes in the view's range. */
export function Changes({ service, after }: { service?: string; after: Load<unknown> }) {
  const isWhole = param('whole') !== '';
  const load = useLoad(
    (signal) => {
      const deadline = isWhole ? undefined : AbortSignal.timeout(patienceMs);
      return orLastDay(sourceOf, loadChangedServices, { signal, deadline });
    },
    [isWhole],
    { after },
  );
  const startsMs = load.data?.services.map(({ changes }) => changes[0]!.fromMs - causeLeadMs) ?? [];
  const deployments = useDeployments(
    { ...view.range, fromMs: Math.min(view.range.fromMs, ...startsMs) },
    service,
    load,
  );
  return <ChangesPanel period={view.range} {...{ load, service, deployments }} />;
}

/** A deployment is listed with the changed service that it names, or else at the end. */
export function ChangesPanel(props: {
  load: Load<Awaited<ReturnType<typeof loadChangedServices>> & { sample?: Period[] }>;
  period: Period;
  service?: string | undefined;
  deployments?: readonly Deployment[];
}) {
  const { load, period, service, deployments = [] } = props;
  const [showsAll, setShowsAll] = useState(false);
  const services = load.data?.services ?? [];
  const own = services.find((one) => one.service === service)?.changes ?? [];
  const [count, atFirst] = service === undefined ? [services.length, servicesAtFirst] : [own.length, changesOfOne];
  const shown = showsAll ? count : atFirst;
  const rows = (changes: readonly RankedChange[]) =>
    changes.map((change, i) => <ChangeRow key={i} change={change} period={period} />);
  const isOwnRange = period !== view.range;
  const listed = service === undefined ? services.slice(0, shown) : [];
  const failing = load.data?.failing.find((one) => one.service === (service ?? one.service));
  return (
    <Panel
      title="What changed"
      note={`${isOwnRange ? `${formatMoment(period.fromMs)} to ${formatMoment(period.toMs)} ` : ''}against the time before${service === undefined ? ', the likeliest cause first' : ''}${load.data?.isSampled ? ' · calls and exceptions from samples' : ''}`}
      class="changes"
      actions={
        <>
          {own[0] && <a href={patternsLink(own[0])}>New log patterns</a>}
          {count > atFirst && (
            <Button onClick={() => setShowsAll(!showsAll)}>{showsAll ? 'Show fewer' : `Show all ${count}`}</Button>
          )}
        </>
      }
    >
      <Loaded load={load}>
        {({ hasHistory, silentSinceMs, message, sample = [] }) => (
          <>
            <SampleNotice what="the changes" periods={sample} />
            {silentSinceMs && (
              <Notice>No requests or log lines have a time after {formatSecond(silentSinceMs)}.</Notice>
            )}
            {message && <Notice>Some changes may be missing: {message}</Notice>}
            {count === 0 && failing && (
              <Notice tone="bad">
                {formatShare(failing.share)} of the requests to {failing.service} fail. A longer time range may show
                since when.
              </Notice>
            )}
            {count === 0 && (
              <p class="padded muted">
                {hasHistory
                  ? `No clear change in this ${sample[0] ? 'sample' : 'time range'}.`
                  : `The data covers too little of this time range to show a change. ${isOwnRange ? '' : 'Choose a shorter one, or wait.'}`}
              </p>
            )}
            {service === undefined
              ? listed.map(({ service, changes }) => (
                  <div key={service} class="changed">
                    <ServiceLink name={service} />
                    <div>
                      {rows(changes.slice(0, changesOfEach))}
                      {deploymentRows(deployments.filter((one) => namesService(one, service)))}
                    </div>
                  </div>
                ))
              : rows(own.slice(0, shown))}
            {deploymentRows(deployments.filter((one) => !listed.some(({ service }) => namesService(one, service))))}
          </>
        )}
      </Loaded>
    </Panel>
  );
}
