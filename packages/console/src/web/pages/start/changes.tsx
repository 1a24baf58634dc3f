// The panel "What changed": the services that differ from the time before, or all changes of one service.
import { useState } from 'preact/hooks';
import { changeKinds } from '../../analysis/change-kinds.ts';
import { confinementText, loadChangedServices, type RankedChange } from '../../analysis/change-ranking.ts';
import { isErrorLine, isRejected } from '../../analysis/changes.ts';
import { orLastDay } from '../../analysis/long-ranges.ts';
import { serviceField } from '../../analysis/services.ts';
import { filteredLink } from '../../client/service-filter.ts';
import { sourceOf } from '../../client/tempo.ts';
import { type Load, useLoad } from '../../client/use-load.ts';
import { param, view } from '../../client/view.ts';
import { formatSecond } from '../../model/format.ts';
import { matcher, quote } from '../../model/queries.ts';
import { colorOf } from '../../model/series.ts';
import { Sparkline } from '../../ui/chart.tsx';
import { Button } from '../../ui/controls.tsx';
import { Panel } from '../../ui/panel.tsx';
import { SampleNotice } from '../../ui/sample-notice.tsx';
import { Loaded, Notice } from '../../ui/states.tsx';
import { ServiceLink } from './requests.tsx';

const [servicesAtFirst, changesOfEach, changesOfOne] = [4, 2, 5];
/** Finding changes takes ten counts over twice the range. After this time, a long range gives way to its last day. */
const patienceMs = 10_000;

const periodOf = ({ fromMs, toMs }: RankedChange) => ({ from: fromMs, to: toMs ?? view.params.get('to') ?? '' });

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
  const isToday = view.nowMs - view.range.fromMs < 43_200_000;
  const time = (ms: number) => formatSecond(ms).slice(...(isToday ? [11] : [5, 16]));
  return toMs === undefined ? `since ${time(fromMs)}` : `${time(fromMs)} to ${time(toMs)}`;
}

function ChangeRow({ change }: { change: RankedChange }) {
  const { title, format } = changeKinds[change.kind];
  const { service, before, after, explainedBy } = change;
  const points = new Map([...change.points].filter(([time]) => time * 1000 > view.range.fromMs));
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
      <Sparkline line={{ name: service, color: colorOf(service), points }} />
    </a>
  );
}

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
  const [showsAll, setShowsAll] = useState(false);
  const services = load.data?.services ?? [];
  const own = services.find((one) => one.service === service)?.changes ?? [];
  const [count, atFirst] = service === undefined ? [services.length, servicesAtFirst] : [own.length, changesOfOne];
  const shown = showsAll ? count : atFirst;
  const rows = (changes: readonly RankedChange[]) => changes.map((change, i) => <ChangeRow key={i} change={change} />);
  return (
    <Panel
      title="What changed"
      note={`against the time before${service === undefined ? ', the likeliest cause first' : ''}`}
      class="changes"
      actions={
        <>
          {own[0] && (
            <a
              href={filteredLink('logs', {
                ...periodOf(own[0]),
                filter: matcher('service_name', own[0].service),
                shape: 'patterns',
              })}
            >
              New log patterns
            </a>
          )}
          {count > atFirst && (
            <Button onClick={() => setShowsAll(!showsAll)}>{showsAll ? 'Show fewer' : `Show all ${count}`}</Button>
          )}
        </>
      }
    >
      <Loaded load={load}>
        {({ hasHistory, silentSinceMs, message, sample }) => (
          <>
            <SampleNotice what="the changes" periods={sample} />
            {silentSinceMs && (
              <Notice>No requests or log lines have a time after {formatSecond(silentSinceMs)}.</Notice>
            )}
            {message && <Notice>Some changes may be missing: {message}</Notice>}
            {count === 0 && (
              <p class="padded muted">
                {hasHistory
                  ? `No clear change in this ${sample[0] ? 'sample' : 'time range'}.`
                  : 'The data covers too little of this time range to show a change. Choose a shorter one, or wait.'}
              </p>
            )}
            {service === undefined
              ? services.slice(0, shown).map(({ service, changes }) => (
                  <div key={service} class="changed">
                    <ServiceLink name={service} />
                    <div>{rows(changes.slice(0, changesOfEach))}</div>
                  </div>
                ))
              : rows(own.slice(0, shown))}
          </>
        )}
      </Loaded>
    </Panel>
  );
}
