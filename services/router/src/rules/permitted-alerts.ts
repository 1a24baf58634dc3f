// Rules are evaluated over all rows of their tenant. An account with selectors sees the alerts whose labels these permit.
import { selectorsOf } from '@signaldb/access';
import { metricNameLabel, permitsLabels, policyOf } from '@signaldb/query-kit/policy';
import { type GroupState, labelsOf } from '@signaldb/rules';
import type { FastifyRequest } from 'fastify';
import { accountOf, singleTenant } from '../http/request.ts';

type AlertTest = (labels: Readonly<Record<string, string>>) => boolean;

/** Tests an alert as its series of `ALERTS` is tested. Undefined if the account sees all alerts. */
export function alertTestOf(request: FastifyRequest): AlertTest | undefined {
  const policy = policyOf(selectorsOf(accountOf(request), singleTenant(request)));
  return policy && ((labels) => permitsLabels(policy, new Map(Object.entries(labels)).set(metricNameLabel, 'ALERTS')));
}

/** Replaces an error, which may quote hidden series. */
export const hiddenError = 'the reason is shown only to accounts without selectors';

/** The state of a group without the alerts that fail a test. */
export function permittedState(state: GroupState, isPermitted: AlertTest | undefined): GroupState {
  if (!isPermitted) return state;
  const rules = Array.from(state.rules, ([id, rule]) => {
    const alerts = new Map([...rule.alerts].filter(([, alert]) => isPermitted(labelsOf(alert))));
    return [id, { ...rule, alerts, error: rule.error && hiddenError }] as const;
  });
  return { ...state, rules: new Map(rules) };
}
