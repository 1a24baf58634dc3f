// What has become of the alerts' notifications.
import { useMemo } from 'preact/hooks';
import { mayEdit } from '../../client/http.ts';
import type { Alert } from '../../client/rules.ts';
import { type Delivery, getDeliveries } from '../../client/silences.ts';
import { useLoad } from '../../client/use-load.ts';
import { linkTo } from '../../client/view.ts';
import type { Labels } from '../../model/series.ts';
import { Badge } from '../../ui/panel.tsx';
import { refreshMs } from './rule-parts.tsx';

const states = {
  failed: ['not delivered', 'bad'],
  sending: ['sending', 'warn'],
  delivered: ['delivered', 'good'],
  dropped: ['no channel', 'warn'],
  silenced: ['silenced', ''],
  inhibited: ['inhibited', ''],
  muted: ['muted', ''],
} as const;

const keyOf = (labels: Labels) => JSON.stringify(labels);

/** It is loaded apart from the alerts, so that an Alertmanager that hangs doesn't delay them. */
export function useDeliveries() {
  const { data, error } = useLoad(getDeliveries, [], { everyMs: refreshMs });
  return useMemo(() => {
    const all = data?.alerts ?? [];
    const byLabels = new Map(all.map((delivery) => [keyOf(delivery.labels), delivery]));
    const failures = all.flatMap(({ receivers }) =>
      receivers.flatMap(({ name, error }) => (error ? `${name}: ${error}` : [])),
    );
    return {
      all,
      of: ({ labels, state }: Alert) => (state === 'firing' ? byLabels.get(keyOf(labels)) : undefined),
      problems: [...new Set([...failures, ...(data?.warnings ?? []), ...(error ? [error] : [])])],
    };
  }, [data, error]);
}

/** The words by which an alert can be found. */
export const deliveryText = (delivery: Delivery | undefined): string =>
  delivery?.receivers.map(({ state }) => states[state][0]).join(' ') ?? '';

const detailOf = ({ name, error, routedTo }: Delivery['receivers'][number]) =>
  name + (error ? `: ${error}` : routedTo.length > 0 ? `, routed to ${routedTo.join(', ')}` : '');

/** A badge for each state that some receiver has, and the way to a silence. */
export function DeliveryBadges({ alert, delivery }: { alert: Alert; delivery: Delivery | undefined }) {
  const byState = Map.groupBy(delivery?.receivers ?? [], ({ state }) => state);
  return (
    <span class="row">
      {delivery?.receivers.length === 0 && (
        <a href={linkTo('alerts/receivers')} title="No receiver matches this alert">
          <Badge tone="warn">nobody notified</Badge>
        </a>
      )}
      {[...byState].map(([state, receivers]) => {
        const badge = <Badge tone={states[state][1]}>{states[state][0]}</Badge>;
        const title = receivers.map(detailOf).join('\n');
        return state === 'silenced' ? (
          <a key={state} title={title} href={linkTo('alerts/silences', { id: receivers[0]!.silencedBy })}>
            {badge}
          </a>
        ) : (
          <span key={state} title={title}>
            {badge}
          </span>
        );
      })}
      {mayEdit() && !byState.has('silenced') && (
        <a href={linkTo('alerts/silences', { new: JSON.stringify(delivery?.sentLabels ?? alert.labels) })}>Silence</a>
      )}
    </span>
  );
}
