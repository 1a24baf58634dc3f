// What the views of alerts have in common.
import { alertParams } from '../../analysis/alerts.ts';
import type { Alert, Rule } from '../../client/rules.ts';
import { linkTo, view } from '../../client/view.ts';
import type { AlertPeriod } from '../../model/alerts/alert-periods.ts';
import { formatIn } from '../../model/alerts/units.ts';
import { formatCount, formatSecond } from '../../model/format.ts';
import type { Labels } from '../../model/series.ts';
import { type Column, DataTable } from '../../ui/lists.tsx';
import { Badge } from '../../ui/panel.tsx';

export const refreshMs = 5000;

const tones = { firing: 'bad', pending: 'warn', resolved: 'good', inactive: '', unknown: '', recording: '' } as const;

export const StateBadge = ({ state = 'recording' }: { state: keyof typeof tones | undefined }) => (
  <Badge tone={tones[state]}>{state}</Badge>
);

/** The state of a rule. For a restricted account, a rule without an owner may be firing unseen. */
export function RuleState({ rule: { state, isPaused, isFiltered } }: { rule: Rule }) {
  if (isPaused) return <Badge tone="warn">paused</Badge>;
  return isFiltered && state === 'unknown' ? <Badge>none visible</Badge> : <StateBadge state={state} />;
}

export const ruleLink = ({ group, name, twin }: Rule): string =>
  linkTo('alerts/rule', { namespace: group.file, group: group.name, name, source: group.source, twin: twin || '' });

/** The page of an active alert. */
export const alertLink = ({ labels, activeAt }: Alert): string =>
  linkTo('alert', alertParams(labels, Date.parse(activeAt)));

/** The page that runs the queries of each language. */
export const queryPages = { promql: 'metrics', logql: 'logs', traceql: 'traces', sql: 'sql' };

/** What an alert says about itself. It may be empty. */
export const reasonOf = ({ annotations }: Pick<Alert, 'annotations'>): string =>
  annotations.summary ?? annotations.description ?? annotations.message ?? '';

const shownLabels = ({ alertname: _, ...labels }: Labels) => Object.entries(labels).filter(([, value]) => value);

/** Empty for an alert that has only its name. */
export const labelsText = (labels: Labels): string =>
  shownLabels(labels)
    .map(([name, value]) => `${name}=${JSON.stringify(value)}`)
    .join(', ');

/** An alert's labels, on as many lines as they need. */
export const LabelList = ({ labels }: { labels: Labels }) => (
  <span class="label-list">
    {shownLabels(labels).map(([name, value]) => (
      <span key={name} title={value}>
        <span class="muted">{name}</span> {value.length > 200 ? `${value.slice(0, 200)}…` : value}
      </span>
    ))}
  </span>
);

export const valueText = ({ value, annotations }: Alert): string =>
  formatIn(annotations.unit ?? '')(Number(value.replace('Inf', 'Infinity')));

/** A row for each alert, with bars for the times of the view's range in which it was pending and firing. */
export function Timeline({ periods }: { periods: readonly AlertPeriod[] }) {
  const { fromMs, toMs } = view.range;
  const percentAt = (ms: number) => 100 * Math.max(0, Math.min(1, (ms - fromMs) / (toMs - fromMs)));
  const rows = [...Map.groupBy(periods, ({ labels }) => labelsText(labels))].map(([name, own]) => {
    const firing = own.filter(({ state }) => state === 'firing');
    return { name, firing, bars: [...own.filter(({ state }) => state === 'pending'), ...firing] };
  });
  const columns: Column<(typeof rows)[number]>[] = [
    {
      title: 'Alert',
      cell: ({ name }) => (
        <span class="clip mono narrow" title={name}>
          {name || 'no labels'}
        </span>
      ),
    },
    {
      title: `${formatSecond(fromMs)} – ${formatSecond(toMs)}`,
      cell: ({ bars }) => (
        <div class="track periods">
          {bars.map(({ state, fromMs: start, toMs: end }) => (
            <i
              key={`${state} ${start}`}
              class={tones[state]}
              title={`${state} from ${formatSecond(start)} to ${formatSecond(end)}`}
              style={{ left: `${percentAt(start)}%`, width: `${percentAt(end) - percentAt(start)}%` }}
            />
          ))}
        </div>
      ),
    },
    { title: 'Fired', isNumber: true, cell: ({ firing }) => formatCount(firing.length, 'time') },
    {
      title: 'Last began',
      isNumber: true,
      cell: ({ firing }) => (firing.length > 0 ? formatSecond(firing.at(-1)!.fromMs).slice(5) : '–'),
    },
  ];
  return <DataTable wraps label="Alerts over time" columns={columns} rows={rows} />;
}

export const TimelineLegend = () => (
  <>
    <StateBadge state="pending" />
    <StateBadge state="firing" />
  </>
);
