// "What is different?" The URL's `select` is a condition, `slow`, or empty for failed spans. `during` is a dragged period.
import { type Difference, failedSpans, loadDifferencesInRange, slowSpans } from '../../analysis/differences.ts';
import { sourceOf } from '../../client/tempo.ts';
import { useLoad } from '../../client/use-load.ts';
import { change, param, select } from '../../client/view.ts';
import { formatCount, formatSecond, formatShare } from '../../model/format.ts';
import { colorAt, errorColor } from '../../model/series.ts';
import { Button, filters, Tabs } from '../../ui/controls.tsx';
import { Meter } from '../../ui/panel.tsx';
import { SampleNotice } from '../../ui/sample-notice.tsx';
import { Empty, Loaded, Notice } from '../../ui/states.tsx';

const differencesMax = 50;
const presets = [
  ['', 'Failed'],
  ['slow', 'Slowest 5%'],
] as const;

/** Shows what sets apart the spans that meet a condition in a period. */
export const selectSpans = (condition: string, { fromMs, toMs }: { fromMs: number; toMs: number }): void =>
  select({ show: 'differences', select: condition || 'true', during: `${fromMs},${toMs}` });

function periodOf(text: string) {
  const [fromMs = 0, toMs = 0] = text.split(',').map(Number);
  return fromMs > 0 && fromMs < toMs && toMs < 1e13 ? { fromMs, toMs } : undefined;
}

export function Differences({ spans }: { spans: string }) {
  const [chosen, period] = [param('select'), periodOf(param('during'))];
  const isWhole = param('whole') !== '';
  const load = useLoad(
    async (signal) => {
      const source = sourceOf(signal);
      const condition = chosen === 'slow' ? await slowSpans(source, spans) : chosen || failedSpans;
      return { condition, ...(await loadDifferencesInRange(source, spans, { condition, period }, isWhole)) };
    },
    [spans, chosen, period, isWhole],
  );
  const { condition, selected = 0, others = 0, operations = [] } = load.data ?? {};
  return (
    <>
      <div class="row wrap padded">
        <Tabs
          value={period ? 'dragged' : chosen}
          options={presets}
          onChange={(to) => select({ select: to, during: '' })}
        />
        {period && (
          <Button
            onClick={() =>
              change({ from: period.fromMs, to: period.toMs, during: '', select: chosen === 'true' ? '' : chosen })
            }
          >
            Zoom in
          </Button>
        )}
        <span class="muted">
          {condition && (
            <>
              {formatCount(selected, 'span')} {condition !== 'true' && `with ${condition} `}
              {period && `from ${formatSecond(period.fromMs).slice(5)} to ${formatSecond(period.toMs).slice(5)} `}
              against {formatCount(others, 'other')}
              {operations.length > 0 &&
                ` of the same operations: ${operations.map((name) => name.slice(0, 80)).join(', ')}`}
            </>
          )}
        </span>
      </div>
      <Loaded load={load}>
        {({ differences, message, sample, sampledIn }) => (
          <>
            {sampledIn && <SampleNotice what="the spans" periods={[sampledIn]} />}
            {sample && !sampledIn && (
              <SampleNotice
                what={`${formatCount(sample.selected, 'selected span')} and ${formatCount(sample.others, 'other')}`}
              />
            )}
            {message && <Notice>Some attributes are missing: {message}</Notice>}
            {differences.length > 0 ? (
              <ul class="differences" aria-label="Differences">
                {differences.slice(0, differencesMax).map((difference) => (
                  <Row key={difference.filter} {...difference} />
                ))}
              </ul>
            ) : (
              <Empty
                title={
                  selected === 0
                    ? 'No span is selected'
                    : others === 0
                      ? 'All spans are selected'
                      : 'No attribute stands out'
                }
              >
                <p>Drag over a chart above to select other spans, or widen the search.</p>
              </Empty>
            )}
          </>
        )}
      </Loaded>
    </>
  );
}

function Row({ attribute, value, filter, exclusion, selectedShare, otherShare, isBound }: Difference) {
  const withFilter = (added: string) => [...new Set([...filters(), added])];
  const name = `${attribute} = ${value.slice(0, 100)}`;
  return (
    <li>
      <span class="what">
        <small>{attribute}</small>
        <button
          type="button"
          class="link wrapped"
          aria-label={`Filter by ${name}`}
          onClick={() => change({ filter: withFilter(filter), show: '' })}
        >
          {value.slice(0, 600) || '(empty)'}
        </button>
      </span>
      <span class="shares">
        <Meter share={selectedShare} color={errorColor} />
        <span>{formatShare(selectedShare)} of the selected</span>
        <Meter share={otherShare} color={colorAt(0)} />
        <span class="muted">
          {isBound && '≤ '}
          {formatShare(otherShare)} of the others
        </span>
      </span>
      <span class="row">
        <Button
          kind="quiet"
          icon="plus"
          label={`Compare only spans with ${name}`}
          onClick={() => change({ filter: withFilter(filter) })}
        />
        <Button
          kind="quiet"
          icon="minus"
          label={`Exclude ${name}`}
          onClick={() => change({ filter: withFilter(exclusion) })}
        />
      </span>
    </li>
  );
}
