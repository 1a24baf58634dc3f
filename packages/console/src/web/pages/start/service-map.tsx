import { useMemo } from 'preact/hooks';
import { type Call, callsStartMs, loadCalls, type RequestFigures } from '../../analysis/services.ts';
import { sourceOf } from '../../client/tempo.ts';
import { type Load, useLoad } from '../../client/use-load.ts';
import { linkTo, param, select } from '../../client/view.ts';
import { formatRate, formatSecond, formatShare } from '../../model/format.ts';
import { edgesThrough } from '../../model/graph-layout.ts';
import { colorOf } from '../../model/series.ts';
import { Button, Select } from '../../ui/controls.tsx';
import { Graph } from '../../ui/graph.tsx';
import { Panel } from '../../ui/panel.tsx';
import { Loaded } from '../../ui/states.tsx';

const [servicesMax, callsMax] = [100, 300];
/** From this share of errors on, a service or a call is marked. */
const failingShare = 0.02;

export function ServiceMap({ services, after }: { services: readonly RequestFigures[]; after: Load<unknown> }) {
  const isWhole = param('map') !== '';
  const load = useLoad(
    async (signal) => {
      const source = sourceOf(signal);
      const sinceMs = isWhole ? undefined : callsStartMs(source, services);
      return { sinceMs, calls: await loadCalls({ ...source, fromMs: sinceMs ?? source.fromMs }) };
    },
    [isWhole],
    { after },
  );
  const { sinceMs, calls = [] } = load.data ?? {};
  const focus = param('focus');
  const shown = useMemo(() => {
    if (!focus) return { services, calls };
    const own = edgesThrough(calls, focus);
    const names = new Set([focus, ...own.flatMap(({ from, to }) => [from, to])]);
    return { services: services.filter(({ name }) => names.has(name)), calls: own };
  }, [services, load.data, focus]);
  const notes = [
    sinceMs === undefined ? 'who calls whom' : `who has called whom since ${formatSecond(sinceMs)}`,
    focus && `the callers and dependencies of ${focus}`,
    shown.services.length > servicesMax && `the first ${servicesMax} services`,
    shown.calls.length > callsMax && `the ${callsMax} busiest connections`,
  ];
  return (
    <Panel
      title="Service map"
      note={notes.filter(Boolean).join(' · ')}
      actions={
        <>
          {sinceMs !== undefined && <Button onClick={() => select({ map: 'all' })}>Read the whole range</Button>}
          <Select
            label="Service to focus on"
            value={focus}
            options={[
              ['', 'Focus on a service'],
              ...services
                .map(({ name }) => name)
                .filter(Boolean)
                .sort(),
            ]}
            onChange={(name) => select({ focus: name })}
          />
        </>
      }
    >
      <Loaded load={load}>{() => <CallGraph key={focus} {...shown} />}</Loaded>
    </Panel>
  );
}

function CallGraph({ services, calls }: { services: readonly RequestFigures[]; calls: readonly Call[] }) {
  const graph = useMemo(() => {
    const shown = calls.toSorted((a, b) => b.count - a.count).slice(0, callsMax);
    const databases = [...new Set(shown.filter(({ isToDatabase }) => isToDatabase).map(({ to }) => to))]
      .slice(0, servicesMax)
      .map((name) => ({ id: `database ${name}`, title: name, note: 'database', color: 'var(--muted)' }));
    const edges = shown.map(({ from, to, isToDatabase, count, perSecond, errors }) => ({
      from,
      to: isToDatabase ? `database ${to}` : to,
      label: formatRate(perSecond),
      isFailing: errors / count >= failingShare,
    }));
    return { nodes: [...services.slice(0, servicesMax).map(nodeOf), ...databases], edges };
  }, [services, calls]);
  return <Graph label="Service map" {...graph} />;
}

function nodeOf({ name, requests, perSecond, errors }: RequestFigures) {
  const isFailing = errors / requests >= failingShare;
  return {
    id: name,
    title: name || '(no name)',
    note: `${formatRate(perSecond)}${errors > 0 ? ` · ${formatShare(errors / requests)} errors` : ''}`,
    color: colorOf(name),
    isFailing,
    href: linkTo('service', { name }),
  };
}
