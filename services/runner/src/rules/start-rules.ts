// Many installations have no rules, so the files here load @signaldb/rules, with its parsers, only when they need it.
import { setMaxListeners } from 'node:events';
import { defaultTenant } from '@signaldb/access';
import {
  type ActionHandler,
  actionHandler,
  alertDeliveries,
  callAction,
  failingReceivers,
  type ListPart,
  manageSilences,
  previewRule,
  recentArrivals,
  ruleStates,
  testReceiver,
} from '@signaldb/protocol';
import type { Metrics } from '@signaldb/runtime';
import { orAfter, succeeds } from '@signaldb/runtime/async';
import { systemClock } from './clock.ts';
import { keepReceiverAlert, readFailingReceivers } from './delivery/failing-receivers.ts';
import { keepFloodAlert } from './floods/flood-alert.ts';
import { heartbeatName, keepHeartbeat } from './heartbeat.ts';
import { createRuleMetrics } from './metrics.ts';
import { type Receiver, receiversOf } from './receivers.ts';
import { watchRuleFiles } from './rule-files.ts';
import { watchRuleObjects } from './rule-objects.ts';
import type { RulesHost } from './rules-host.ts';
import { RuleSupervisor } from './supervisor.ts';

/** The runner's part of rules. */
export interface Rules {
  /** The actions that routers call. */
  readonly handlers: readonly ActionHandler[];
  /** Stops the groups, which continue from their checkpoints wherever they run next. */
  close(): Promise<void>;
}

/** How long notifications that are on their way may delay the stop. */
const closeMsMax = 3000;

/** A frozen acceptor delays evaluations by this much, until its lease ends. */
const arrivalsTimeoutMs = 3000;
const itemsInPartMax = 100;

function* inParts({ items, warnings }: ListPart): Generator<ListPart> {
  yield { items: [], warnings };
  for (let i = 0; i < items.length; i += itemsInPartMax)
    yield { items: items.slice(i, i + itemsInPartMax), warnings: [] };
}

export function startRules(deps: Pick<RulesHost, 'host' | 'config' | 'logger'> & { readonly metrics: Metrics }): Rules {
  const { logger } = deps;
  const closing = new AbortController();
  setMaxListeners(0, closing.signal);
  const metrics = createRuleMetrics(deps.metrics, () => supervisor.runs.values());
  const failing = new WeakSet<Receiver>();
  function onSent(receiver: Receiver, error?: Error): void {
    const { kind, host } = receiver;
    metrics.notifications.inc({ receiver: host, outcome: error ? 'failed' : 'sent' });
    if (!error && failing.delete(receiver)) logger.info({ kind, host }, 'notifications are delivered again');
    if (!error || failing.has(receiver)) return;
    failing.add(receiver);
    logger.error({ kind, host, reason: error.message }, 'cannot deliver a notification, will keep trying');
  }
  const readArrivals: RulesHost['readArrivals'] = async ({ location }, request) =>
    (await callAction(deps.host.clients.get(location), recentArrivals, request, { timeoutMs: arrivalsTimeoutMs }))[0]!;
  const rules: RulesHost = {
    ...deps,
    readArrivals,
    metrics,
    receivers: receiversOf(deps.config),
    onSent,
    clock: systemClock,
  };
  const supervisor = new RuleSupervisor(rules, closing.signal, async () => {
    const [{ TenantRules }, { ClusterStorage }] = await Promise.all([
      import('./tenant-rules.ts'),
      import('./cluster-storage.ts'),
    ]);
    return (tenant) => new TenantRules(tenant, rules, (options) => new ClusterStorage({ ...deps, tenant, ...options }));
  });
  const heartbeats = () =>
    [...supervisor.runs.values()]
      .filter(({ record, isFenced }) => record.tenant === defaultTenant && !isFenced)
      .filter(({ evaluator }) => evaluator.group.rules.some(({ name }) => name === heartbeatName))
      .flatMap(({ deliveries }) => deliveries);
  const audience = async () => ({
    receivers: (supervisor.routings.get(defaultTenant) ?? rules).receivers,
    failingIds: (await readFailingReceivers(rules, closing.signal)).map(({ id }) => id),
  });
  void keepReceiverAlert(rules, closing.signal);
  keepFloodAlert(rules, closing.signal);
  const watching = Promise.all([
    watchRuleFiles(rules, closing.signal),
    watchRuleObjects(rules, closing.signal),
    keepHeartbeat(rules, heartbeats, audience, closing.signal),
  ]);
  return {
    handlers: [
      actionHandler(previewRule, async (request, { signal }) =>
        (await import('./preview.ts')).preview(request, rules, signal),
      ),
      actionHandler(manageSilences, async function* (request, { signal }) {
        const { answerSilences } = await import('./alertmanager/silences.ts');
        const answer = await answerSilences(rules, request, signal);
        if (request.kind !== 'list') await succeeds(supervisor.refreshRouting(request.tenant));
        yield* inParts(answer);
      }),
      // The test alert has to end even if the caller leaves.
      actionHandler(testReceiver, async (request) =>
        (await import('./routing.ts')).sendTestMessage(rules, request, closing.signal),
      ),
      actionHandler(failingReceivers, async function* () {
        for (const { failing } of supervisor.routings.values()) yield* failing;
      }),
      actionHandler(alertDeliveries, async function* ({ tenant }, { signal }) {
        const { describeDeliveries } = await import('./alertmanager/deliveries.ts');
        const runs = [...supervisor.runs.values()].filter(
          ({ record, isFenced }) => record.tenant === tenant && !isFenced,
        );
        const alerts = runs.flatMap(({ deliveries }) => deliveries);
        yield* inParts(await describeDeliveries(rules.receivers, alerts, { tenant, signal }));
      }),
      actionHandler(ruleStates, async function* ({ tenant }) {
        for (const [id, run] of supervisor.runs) {
          const { record, evaluator } = run;
          if (record.tenant !== tenant) continue;
          const state = run.encodedState;
          yield { id, epoch: record.epoch, intervalMs: evaluator.group.intervalMs, state };
        }
      }),
    ],
    async close() {
      await orAfter(supervisor.stopGroups(), closeMsMax);
      closing.abort();
      await Promise.all([supervisor.ended, watching]);
    },
  };
}
