// What is known about a rule after an evaluation, and the JSON in which it is stored and sent. See docs/formats/rules.md.
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { type Alert, type Alerts, copyOfAlerts, keyOf } from './alerts.ts';

export interface RuleState {
  readonly alerts: Alerts;
  /** Undefined before the first evaluation. */
  evaluatedAtMs?: number | undefined;
  durationMs?: number | undefined;
  /** Why the last evaluation has failed. */
  error?: string | undefined;
}

export interface GroupState {
  /** By the id of the rule. */
  readonly rules: ReadonlyMap<string, RuleState>;
  readonly evaluatedAtMs?: number | undefined;
  readonly durationMs?: number | undefined;
}

/** A copy that later evaluations don't change. */
export function copyOfState(state: GroupState): GroupState {
  const rules = Array.from(state.rules, ([id, rule]) => [id, { ...rule, alerts: copyOfAlerts(rule.alerts) }] as const);
  return { ...state, rules: new Map(rules) };
}

/** JSON has no NaN and no infinity, so the value is a string. */
type AlertJson = Omit<Alert, 'value'> & { readonly value: string };

interface StateJson extends Omit<GroupState, 'rules'> {
  readonly version: 1;
  readonly rules: readonly (Omit<RuleState, 'alerts'> & { readonly id: string; readonly alerts: AlertJson[] })[];
}

function encode({ rules, evaluatedAtMs, durationMs }: GroupState, shorten: (alerts: Alert[]) => Alert[]): string {
  const json: StateJson = {
    version: 1,
    evaluatedAtMs,
    durationMs,
    rules: Array.from(rules, ([id, { alerts, evaluatedAtMs, durationMs, error }]) => ({
      id,
      evaluatedAtMs,
      durationMs,
      error,
      alerts: shorten([...alerts.values()]).map((alert) => ({ ...alert, value: String(alert.value) })),
    })),
  };
  return deflateRawSync(JSON.stringify(json), { level: 3 }).toString('base64');
}

/**
 * Encodes a state in at most `charsMax` characters. If it doesn't fit, the annotations are left out, which the next
 * evaluation brings back. If it still doesn't, each rule keeps only its oldest alerts, and `isComplete` is false.
 */
export function encodeState(state: GroupState, charsMax = Infinity): { text: string; isComplete: boolean } {
  let text = encode(state, (alerts) => alerts);
  const most = Math.max(0, ...Array.from(state.rules.values(), ({ alerts }) => alerts.size));
  let isComplete = true;
  for (let kept = most; text.length > charsMax && kept > 0; kept >>= 1) {
    text = encode(state, (alerts) => alerts.slice(0, kept).map((alert) => ({ ...alert, annotations: {} })));
    isComplete = kept === most;
  }
  return text.length > charsMax ? { text: '', isComplete: false } : { text, isComplete };
}

/** Decodes a state. The empty string is that of a new group. @throws Error if a later release has written it */
export function decodeState(text: string): GroupState {
  if (text === '') return { rules: new Map() };
  const { version, rules, ...times }: StateJson = JSON.parse(inflateRawSync(Buffer.from(text, 'base64')).toString());
  if (version !== 1) throw new Error(`the alerts are stored in format ${version}; upgrade this service to read them`);
  const alertsOf = (alerts: readonly AlertJson[]): Alerts =>
    new Map(alerts.map((alert) => [keyOf(alert.labels), { ...alert, value: Number(alert.value) }]));
  return { ...times, rules: new Map(rules.map(({ id, ...rule }) => [id, { ...rule, alerts: alertsOf(rule.alerts) }])) };
}
