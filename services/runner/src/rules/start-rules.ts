import { setMaxListeners } from 'node:events';
import { type ActionHandler, actionHandler, previewRule, ruleStates } from '@signaldb/protocol';
import { encodeState } from '@signaldb/rules';
import type { Metrics } from '@signaldb/runtime';
import { orAfter } from '@signaldb/runtime/async';
import type { RulesHost } from './group-run.ts';
import { createRuleMetrics } from './metrics.ts';
import { createPreviewer } from './preview.ts';
import { type Receiver, receiversOf } from './receivers.ts';
import { watchRuleFiles } from './rule-files.ts';
import { RuleSupervisor } from './supervisor.ts';

/** The runner's part of rules. */
export interface Rules {
  /** What routers can ask. */
  readonly handlers: readonly ActionHandler[];
  /** Stops the groups, which continue from their checkpoints wherever they run next. */
  close(): Promise<void>;
}

/** The state of a group has to fit into one message to the router. */
const stateCharsMax = 3 << 20;
/** How long notifications that are on their way may delay the stop. */
const closeMsMax = 3000;

export function startRules(deps: Pick<RulesHost, 'host' | 'config' | 'logger'> & { readonly metrics: Metrics }): Rules {
  const { logger } = deps;
  const closing = new AbortController();
  setMaxListeners(0, closing.signal);
  const metrics = createRuleMetrics(deps.metrics, () => supervisor.runs.values());
  const failing = new Set<Receiver>();
  function onSent(receiver: Receiver, error?: Error): void {
    const { kind, host } = receiver;
    metrics.notifications.inc({ receiver: host, outcome: error ? 'failed' : 'sent' });
    if (!error && failing.delete(receiver)) logger.info({ kind, host }, 'notifications are delivered again');
    if (!error || failing.has(receiver)) return;
    failing.add(receiver);
    logger.error({ kind, host, reason: error.message }, 'cannot deliver a notification, will keep trying');
  }
  const rules: RulesHost = { ...deps, metrics, receivers: receiversOf(deps.config), onSent };
  const supervisor = new RuleSupervisor(rules, closing.signal);
  const watching = watchRuleFiles(rules, closing.signal);
  const preview = createPreviewer(rules);
  return {
    handlers: [
      actionHandler(previewRule, (request, { signal }) => preview(request, signal)),
      actionHandler(ruleStates, async function* ({ tenant }) {
        for (const [id, { record, evaluator }] of supervisor.runs) {
          if (record.tenant !== tenant) continue;
          const state = encodeState(evaluator.state, stateCharsMax).text;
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
