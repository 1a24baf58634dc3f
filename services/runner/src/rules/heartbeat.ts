// A dead man's switch. One alert fires while all is well, and an outside service pages when it stops hearing of it.
import { defaultTenant } from '@signaldb/access';
import { pause } from '@signaldb/runtime/async';
import { alertmanagersIn, askEach, type Caller, configTextOf } from './alertmanager/api.ts';
import { failureRule } from './delivery/failing-receivers.ts';
import { createReceiver, RateLimitError, type Receiver } from './receivers.ts';
import type { RulesHost } from './rules-host.ts';

interface Labelled {
  readonly labels: Readonly<Record<string, string>>;
}

/** The name under which Alertmanager's configurations usually route a heartbeat. */
export const heartbeatName = 'Watchdog';
const sendEveryMs = 30_000;
const retryAfterMs = 5000;

/** Whether an alert is the heartbeat. The label tells it from other alerts of its name, which may read no data. No team's alert is. */
export const isHeartbeat = ({ labels }: Labelled): boolean =>
  labels.alertname === heartbeatName && labels.heartbeat === 'signaldb' && !labels.signaldb_team;

const routesHeartbeat = (manager: Receiver, caller: Caller): Promise<boolean> =>
  configTextOf(manager, caller).then(
    (text) => text.includes(heartbeatName),
    () => false,
  );

/**
 * Returns the alerts of a message that a receiver may get. The heartbeat must page nobody, so it goes only to an
 * Alertmanager whose configuration names it.
 */
export async function deliverable<T extends Labelled>(
  receiver: Receiver,
  alerts: readonly T[],
  caller: Caller,
): Promise<readonly T[]> {
  const isRouted =
    receiver.kind === 'alertmanager' && alerts.some(isHeartbeat) && (await routesHeartbeat(receiver, caller));
  return isRouted ? alerts : alerts.filter((alert) => !isHeartbeat(alert));
}

/** The receivers of the default tenant, and the ids of those that keep failing. */
interface Audience {
  readonly receivers: readonly Receiver[];
  readonly failingIds: readonly string[];
}

/** The receivers that would get the alert about a failing one. If there are none, the operators', or else the teams'. */
function lastResortsIn(receivers: readonly Receiver[]): readonly Receiver[] {
  const ownerless = receivers.filter(({ saved }) => !saved?.owner);
  const told = ownerless.filter(
    ({ saved }) => saved?.matches({ alertname: failureRule.alert, ...failureRule.labels }) ?? true,
  );
  return [told, ownerless].find(({ length }) => length > 0) ?? receivers;
}

/** @throws Error if the service doesn't accept the message, or if nobody could be paged */
export async function sendHeartbeat(
  service: Receiver,
  { labels }: Labelled,
  { receivers, failingIds }: Audience,
  signal: AbortSignal,
): Promise<void> {
  const managers = alertmanagersIn(receivers);
  const { results } = await askEach(managers, (manager) => manager.send([], defaultTenant, signal));
  if (managers.length > 0 && results.size === 0)
    throw new Error('the heartbeat is withheld, because no Alertmanager accepts alerts');
  if (
    managers.length === 0 &&
    receivers.length > 0 &&
    lastResortsIn(receivers).every(({ id }) => failingIds.includes(id))
  )
    throw new Error('the heartbeat is withheld, because the receivers accept no notifications');
  const status = 'firing';
  await service.send(
    { version: '4', status, commonLabels: labels, alerts: [{ status, labels }] },
    defaultTenant,
    signal,
  );
}

/** Calls `rules.heartbeatUrl` while the heartbeat is among the `firing` alerts, until `closing` aborts. */
export async function keepHeartbeat(
  { config, onSent }: RulesHost,
  firing: () => readonly Labelled[],
  audience: () => Promise<Audience>,
  closing: AbortSignal,
): Promise<void> {
  if (!config.heartbeatUrl) return;
  const service = createReceiver('webhook', config.heartbeatUrl, config);
  while (!closing.aborted) {
    const alert = firing().find(isHeartbeat);
    let pauseMs = retryAfterMs;
    try {
      if (alert) {
        await sendHeartbeat(service, alert, await audience(), closing);
        onSent(service);
        pauseMs = sendEveryMs;
      }
    } catch (error) {
      if (!closing.aborted) onSent(service, error as Error);
      if (error instanceof RateLimitError) pauseMs = Math.max(pauseMs, error.retryAfterMs ?? sendEveryMs);
    }
    await pause(pauseMs, closing);
  }
}
