import { type AlertJson, loadAlerts, loadFiringAlerts } from '../../analysis/alerts.ts';
import { wholeSourceOf } from '../../client/tempo.ts';
import { useLoad } from '../../client/use-load.ts';
import { linkTo } from '../../client/view.ts';
import { formatCount, formatElapsed } from '../../model/format.ts';
import { Entry } from '../../ui/entry.tsx';
import { Panel } from '../../ui/panel.tsx';
import { Notice } from '../../ui/states.tsx';
import { alertLink, labelsText, reasonOf, StateBadge } from '../alerts/rule-parts.tsx';

const namesMax = 5;

/** The firing alerts, or all active ones of a service. Those of one name share a row. Without any, it takes no space. */
export function FiringAlerts({ service }: { service?: string }) {
  const load = async (signal: AbortSignal): Promise<AlertJson[]> =>
    service === undefined
      ? loadFiringAlerts(wholeSourceOf(signal))
      : (await loadAlerts(wholeSourceOf(signal), service)).alerts;
  const { data = [], error } = useLoad(load, [service], { everyMs: 30_000 });
  if (error) return <Notice>The alerts could not be loaded: {error}</Notice>;
  if (data.length === 0) return null;
  const groups = [...Map.groupBy(data, ({ labels }) => labels.alertname)].slice(0, namesMax);
  return (
    <Panel
      title={formatCount(data.length, service === undefined ? 'firing alert' : 'active alert')}
      class={data[0]!.state}
      actions={<a href={linkTo('alerts')}>All alerts</a>}
    >
      {groups.map(([name, alike]) => {
        const alert = alike[0]!;
        return (
          <Entry key={name} href={alertLink(alert)} text={reasonOf(alert) || labelsText(alert.labels)}>
            <StateBadge state={alert.state} />
            <strong>{name}</strong>
            {alert.labels.severity} for {formatElapsed(Date.now() - Date.parse(alert.activeAt))}
            {alike.length > 1 && `, and ${alike.length - 1} more`}
          </Entry>
        );
      })}
    </Panel>
  );
}
