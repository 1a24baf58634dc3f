// An account with selectors sees the alerts of its teams' rules. Of the rules without an owner, which read all rows, it
// sees the alerts whose labels its selectors permit.
import { ownersOf, policyTextsOf, selectorsOf } from '@signaldb/access';
import { permitsLabels, policyOf } from '@signaldb/query-kit/policy';
import { alertLabelMap, type GroupState, labelsOf } from '@signaldb/rules';
import type { FastifyRequest } from 'fastify';
import { accountOf, singleTenant } from '../http/request.ts';

type AlertTest = (labels: Readonly<Record<string, string>>) => boolean;

/** Tests an alert as its series of `ALERTS` is tested. Undefined if the account sees all alerts. */
export function alertTestOf(request: FastifyRequest): AlertTest | undefined {
  const policy = policyOf(policyTextsOf(accountOf(request), singleTenant(request)));
  return policy && ((labels) => permitsLabels(policy, alertLabelMap(labels)));
}

/** Tests whether the account sees the rules and receivers of an owner. Undefined if it sees those of all. */
export function ownerTestOf(request: FastifyRequest): ((owner: string | undefined) => boolean) | undefined {
  const [account, tenant] = [accountOf(request), singleTenant(request)];
  const own = ownersOf(account, tenant);
  return selectorsOf(account, tenant) && ((owner) => owner === undefined || own.includes(owner));
}

/** Replaces an error, which may quote hidden series. */
export const hiddenError = 'the reason is shown only to accounts without selectors';

/** The state of a group without the alerts that fail a test. */
export function permittedState(state: GroupState, isPermitted: AlertTest | undefined, owner?: string): GroupState {
  if (!isPermitted) return state;
  const rules = Array.from(state.rules, ([id, rule]) => {
    const alerts = new Map([...rule.alerts].filter(([, alert]) => isPermitted(labelsOf(alert))));
    return [id, { ...rule, alerts, error: owner ? rule.error : rule.error && hiddenError }] as const;
  });
  return { ...state, rules: new Map(rules) };
}
