// The nine charts of Arrow data and schemas. A heartbeat has only the latest figures, so the tab keeps their history.
import { type Component, type Connection, getCluster, getSchemas, type SchemaVersion } from '../../client/cluster.ts';
import { useLoad } from '../../client/use-load.ts';
import { param, select } from '../../client/view.ts';
import {
  formatBytes,
  formatMs,
  formatNumber,
  formatRate,
  formatSecond,
  formatShare,
  shortId,
} from '../../model/format.ts';
import { colorOf } from '../../model/series.ts';
import { Chart } from '../../ui/chart.tsx';
import { Tabs } from '../../ui/controls.tsx';
import { Findings } from '../../ui/findings.tsx';
import { DataTable } from '../../ui/lists.tsx';
import { Badge, Meter, Panel } from '../../ui/panel.tsx';
import { Empty, ForOperators, Loaded } from '../../ui/states.tsx';

const everyMs = 3000;
const keptSeconds = 900;
let history: readonly { readonly seconds: number; readonly components: readonly Component[] }[] = [];

const charts = [
  ['Throughput', 'rows', ['arrow_rows_per_second'], formatRate],
  ['Compression', 'encoded size by size in memory', ['arrow_compression_ratio'], formatShare],
  ['Processing latency', 'mean for a batch', ['processing_time_ms'], formatMs],
  ['Memory', 'Arrow data', ['arrow_memory_usage_bytes'], formatBytes],
  [
    'Serialization',
    'to encode and decode a batch',
    ['arrow_serialization_time_ms', 'arrow_deserialization_time_ms'],
    formatMs,
  ],
  [
    'Validation errors',
    'since the start',
    ['arrow_schema_validation_errors', 'arrow_compatibility_check_failures'],
    formatNumber,
  ],
] as const;

const shapes = [
  ['', 'Now'],
  ['1', 'Over time'],
] as const;

export const SchemasPage = () => (
  <ForOperators>
    <DataFlow />
  </ForOperators>
);

function DataFlow() {
  const load = useLoad(
    async (signal) => {
      const [status, schemas] = await Promise.all([getCluster(signal), getSchemas(signal)]);
      const seconds = Math.round(Date.now() / 1000);
      history = [
        ...history.filter((past) => past.seconds > seconds - keptSeconds),
        { seconds, components: status.components },
      ];
      return { status, seconds, ...schemas };
    },
    [],
    { everyMs },
  );
  return (
    <Loaded load={load}>
      {({ status, seconds, versions, connections }) => (
        <>
          <Findings status={status} />
          <div class="row">
            <Tabs value={param('history')} options={shapes} onChange={(to) => select({ history: to })} />
            <span class="muted">{param('history') ? 'Since this page was opened' : 'As of the last heartbeats'}</span>
          </div>
          <div class="columns three">
            {charts.map(([title, note, figures, format]) => (
              <Panel key={title} title={title} note={note}>
                {param('history') ? (
                  <Chart
                    label={title}
                    lines={linesOf(status.components, figures)}
                    format={format}
                    height={130}
                    span={[Math.min(history[0]!.seconds, seconds - 30), seconds]}
                  />
                ) : (
                  <Bars
                    format={format}
                    bars={status.components.map((one) => ({
                      name: shortId(one.name),
                      value: sumOf(one, figures),
                      color: colorOf(one.name),
                    }))}
                  />
                )}
              </Panel>
            ))}
          </div>
          <div class="columns two">
            <Panel title="Batch sizes" note="share of batches, by their component's mean">
              <BatchSizes />
            </Panel>
            <Panel title="Compatibility" note="Can the reader of a column read the sender of a row?">
              <Matrix connections={connections} />
            </Panel>
          </div>
          <Panel title="Timeline of schemas" note="newest first">
            <Timeline versions={versions} />
          </Panel>
        </>
      )}
    </Loaded>
  );
}

const sumOf = (component: Component, figures: readonly string[]): number =>
  figures.reduce((sum, figure) => sum + (component.figures[figure] ?? 0), 0);

function Bars({
  bars,
  format,
}: {
  bars: readonly { name: string; value: number; color?: string }[];
  format(value: number): string;
}) {
  const greatest = Math.max(...bars.map(({ value }) => value));
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard has to scroll it
    <div class="histogram" tabIndex={0}>
      {bars.map(({ name, value, ...color }) => (
        <div key={name}>
          <span class="clip muted" title={name}>
            {name}
          </span>
          <Meter share={value / greatest} {...color} />
          <span class="number">{format(value)}</span>
        </div>
      ))}
    </div>
  );
}

/** For each component, the sum of the figures over time. */
const linesOf = (components: readonly Component[], figures: readonly string[]) =>
  components.map(({ name }) => ({
    name: shortId(name),
    color: colorOf(name),
    points: new Map(
      history.flatMap(({ seconds, components: past }) =>
        past.filter((one) => one.name === name).map((one) => [seconds, sumOf(one, figures)] as const),
      ),
    ),
  }));

const sizeNames = ['under 10 rows', '10 to 99', '100 to 999', '1,000 to 9,999', '10,000 or more'];

function BatchSizes() {
  const weights = sizeNames.map(() => 0);
  for (const { figures } of history.flatMap(({ components }) => components)) {
    const digits = Math.floor(Math.log10(Math.max(1, figures.arrow_batch_size_avg ?? 0)));
    weights[Math.min(digits, weights.length - 1)]! += figures.arrow_batches_per_second ?? 0;
  }
  const total = weights.reduce((a, b) => a + b);
  if (total === 0) return <Empty icon="metrics" title="No batches in the last minute" />;
  return <Bars format={formatShare} bars={sizeNames.map((name, i) => ({ name, value: weights[i]! / total }))} />;
}

function Matrix({ connections }: { connections: readonly Connection[] }) {
  if (connections.length === 0) return <Empty icon="schemas" title="No two services exchange data with a schema" />;
  const unique = (key: 'senderId' | 'readerId') =>
    [...new Set(connections.map((connection) => connection[key]))].sort();
  const columns = unique('readerId').map((reader) => ({
    title: shortId(reader),
    cell(sender: string) {
      const found = connections.find(({ senderId, readerId }) => senderId === sender && readerId === reader);
      if (!found) return '–';
      return (
        <span title={found.problem || found.eventTypes.join(', ')}>
          <Badge tone={found.problem ? 'bad' : 'good'}>{found.problem ? 'incompatible' : 'compatible'}</Badge>
        </span>
      );
    },
  }));
  return (
    <DataTable
      label="Compatibility"
      columns={[{ title: 'Sender', cell: shortId }, ...columns]}
      rows={unique('senderId')}
    />
  );
}

function Timeline({ versions }: { versions: readonly SchemaVersion[] }) {
  if (versions.length === 0) return <Empty icon="schemas" title="No schema is registered" />;
  return (
    <ol class="timeline">
      {versions
        .toSorted((a, b) => b.registeredAtMs - a.registeredAtMs)
        .slice(0, 200)
        .map(({ eventType, version, registeredAtMs, changes, serviceIds }) => (
          <li key={`${eventType} ${version}`}>
            <time class="mono muted">{registeredAtMs > 0 ? formatSecond(registeredAtMs) : 'at an unknown time'}</time>
            <b>{eventType}</b>
            <Badge>version {version}</Badge>
            <span class="grow">{changes || 'first version'}</span>
            <span class="clip muted">{serviceIds.map(shortId).join(', ')}</span>
          </li>
        ))}
    </ol>
  );
}
