import { useState } from 'preact/hooks';
import { type Alert, getFailureAlerts, getRules, type Rule } from '../../client/rules.ts';
import type { Delivery } from '../../client/silences.ts';
import { useLoad } from '../../client/use-load.ts';
import { linkTo, view } from '../../client/view.ts';
import { languageNames } from '../../model/alerts/rule-draft.ts';
import { ageText, formatCount, formatSecond } from '../../model/format.ts';
import { hasAllWords } from '../../model/queries.ts';
import { Command, TextInput } from '../../ui/controls.tsx';
import { Icon } from '../../ui/icon.tsx';
import { lazy } from '../../ui/lazy.tsx';
import { type Column, clipped, DataTable } from '../../ui/lists.tsx';
import { Badge, Panel } from '../../ui/panel.tsx';
import { Empty, Loaded, Notice, Warnings } from '../../ui/states.tsx';
import { NoReceivers } from './audience.tsx';
import { DeliveryBadges, deliveryText, useDeliveries } from './deliveries.tsx';
import { NewRule } from './new-rule.tsx';
import { OutdatedRules } from './outdated-rules.tsx';
import { RuleDetails } from './rule-details.tsx';
import {
  alertLink,
  LabelList,
  labelsText,
  RuleState,
  reasonOf,
  refreshMs,
  ruleLink,
  StateBadge,
  valueText,
} from './rule-parts.tsx';

type ActiveAlert = Alert & { readonly failingRule?: Rule | undefined; readonly delivery?: Delivery | undefined };

const Receivers = lazy(async () => (await import('./receivers.tsx')).Receivers);
const Silences = lazy(async () => (await import('./silences.tsx')).Silences);

const linkedName = (name: string, href: string) => (
  <a class="clip narrow" href={href} title={name}>
    {name}
  </a>
);

const alertColumns: Column<ActiveAlert>[] = [
  { title: 'State', cell: ({ state }) => <StateBadge state={state} /> },
  {
    title: 'Alert',
    cell: (alert) =>
      linkedName(alert.labels.alertname ?? '', alert.failingRule ? ruleLink(alert.failingRule) : alertLink(alert)),
  },
  { title: 'Notification', cell: (alert) => <DeliveryBadges alert={alert} delivery={alert.delivery} /> },
  {
    title: 'Since',
    sortBy: ({ activeAt }) => Date.parse(activeAt),
    cell: ({ activeAt }) => <time title={formatSecond(Date.parse(activeAt))}>{ageText(activeAt)}</time>,
  },
  { title: 'Value', isNumber: true, cell: valueText },
  { title: 'Summary', cell: (alert) => clipped(reasonOf(alert)) },
  { title: 'Labels', cell: ({ labels }) => <LabelList labels={labels} /> },
];

const ruleColumns: Column<Rule>[] = [
  { title: 'State', cell: (rule) => <RuleState rule={rule} /> },
  { title: 'Rule', cell: (rule) => linkedName(rule.name, ruleLink(rule)) },
  {
    title: 'Group',
    cell: ({ group }) => clipped([group.name, group.file, group.owner ?? []].flat().join(' · '), 'muted'),
  },
  { title: 'Language', cell: ({ language }) => languageNames[language] },
  {
    title: 'Health',
    cell: ({ health, waitingFor, lastError = 'failing' }) =>
      health === 'err' ? clipped(lastError, 'bad-text') : <Badge>{waitingFor ? 'waiting' : health}</Badge>,
  },
  { title: 'Evaluated', isNumber: true, cell: ({ lastEvaluation }) => ageText(lastEvaluation) },
];

/** Rules that need attention come first. */
const rankOf = ({ health, state, type }: Rule) =>
  [health === 'err', state === 'firing', state === 'pending', type === 'alerting', true].indexOf(true);

async function loadOverview(signal: AbortSignal) {
  const [{ rules, warnings }, failures] = await Promise.all([getRules({}, signal), getFailureAlerts(signal)]);
  const failingRule = ({ labels }: Alert) =>
    rules.find(
      ({ group, health }) =>
        health === 'err' && group.file === labels.rule_namespace && group.name === labels.rule_group,
    );
  const alerts: ActiveAlert[] = [
    ...failures.map((alert) => ({ ...alert, failingRule: failingRule(alert) })),
    ...rules.flatMap((rule) => rule.alerts ?? []),
  ];
  alerts.sort((a, b) => a.state.localeCompare(b.state) || Date.parse(b.activeAt) - Date.parse(a.activeAt));
  return { alerts, rules: rules.sort((a, b) => rankOf(a) - rankOf(b)), warnings };
}

export function AlertsPage() {
  if (view.path === 'alerts/new') return <NewRule />;
  if (view.path === 'alerts/receivers') return <Receivers />;
  if (view.path === 'alerts/silences') return <Silences />;
  return view.path === 'alerts/rule' ? <RuleDetails /> : <Overview />;
}

function Overview() {
  const load = useLoad(loadOverview, [], { everyMs: refreshMs });
  const deliveries = useDeliveries();
  const [text, setText] = useState('');
  const matches = (...parts: string[]) => hasAllWords(parts.join(' '), text);
  return (
    <>
      <div class="row wrap">
        <TextInput label="Find alerts and rules" hint="Find by name, label or state" value={text} onInput={setText} />
        <a class="button" href={linkTo('alerts/silences')}>
          Silences
        </a>
        <a class="button" href={linkTo('alerts/receivers')}>
          Receivers
        </a>
        <a class="button" href={linkTo('alerts/new')}>
          <Icon name="plus" /> New rule
        </a>
      </div>
      <Loaded load={load}>
        {({ alerts, rules, warnings }) => {
          if (rules.length === 0) return <NoRules />;
          const shownAlerts = alerts
            .map((one) => ({ ...one, delivery: deliveries.of(one) }))
            .filter((one) =>
              matches(
                one.labels.alertname ?? '',
                labelsText(one.labels),
                one.state,
                reasonOf(one),
                deliveryText(one.delivery),
              ),
            );
          const shownRules = rules.filter(
            ({ name, group, labels, state, type, language, health, isPaused, lastError = '' }) =>
              matches(
                name,
                group.name,
                group.file,
                labelsText(labels),
                isPaused ? 'paused' : (state ?? type),
                group.owner ?? '',
                group.source,
                language,
                lastError,
                health === 'err' ? 'failing' : health,
              ),
          );
          const firing = alerts.filter(({ state }) => state === 'firing').length;
          const failing = rules.filter(({ health }) => health === 'err').length;
          return (
            <>
              <Warnings texts={[...warnings, ...deliveries.problems]} />
              <NoReceivers />
              <OutdatedRules rules={rules} />
              <Panel title="Alerts" note={`${firing} firing, ${alerts.length - firing} pending`} class="bounded">
                {alerts.length > 0 && <DataTable label="Alerts" wraps columns={alertColumns} rows={shownAlerts} />}
                {alerts.length + warnings.length === 0 && <Notice tone="good">No alert is pending or firing.</Notice>}
              </Panel>
              <Panel title="Rules" note={`${formatCount(rules.length, 'rule')}, ${failing} failing`} class="fill">
                <DataTable label="Rules" columns={ruleColumns} rows={shownRules} />
              </Panel>
            </>
          );
        }}
      </Loaded>
    </>
  );
}

const NoRules = () => (
  <Empty icon="bell" title="No rules yet">
    <p>Choose “Alert on this” above a chart, or load the rule files of Prometheus or Loki.</p>
    <Command text="signaldb rules load rules.yaml" />
  </Empty>
);
