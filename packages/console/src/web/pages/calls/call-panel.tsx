// The list that database statements and calls to language models share.
import type { ComponentChildren } from 'preact';
import type { Period } from '../../analysis/samples.ts';
import type { Load } from '../../client/use-load.ts';
import { linkTo } from '../../client/view.ts';
import { formatNumber } from '../../model/format.ts';
import { Badge, Figures, Panel } from '../../ui/panel.tsx';
import { SampleNotice } from '../../ui/sample-notice.tsx';
import { Loaded, Notice } from '../../ui/states.tsx';

export interface Call {
  readonly title: string;
  readonly detail: string;
  readonly errors: number;
  readonly warning?: string | undefined;
  readonly figures: readonly (readonly [string, ComponentChildren])[];
  /** The span that the row leads to. */
  readonly example: { readonly traceId: string; readonly spanId: string } | undefined;
}

export interface CallPanelProps {
  readonly service: string;
  /** The panel loads after this. */
  readonly after: Load<unknown>;
}

interface Calls {
  readonly calls: readonly Call[];
  readonly omitted: number;
  readonly message: string | undefined;
  readonly sample: readonly Period[];
}

/** Most services have no such calls, so the panel appears only with its rows, a sample or an error. */
export function CallPanel({ title, note, load }: { title: string; note: string; load: Load<Calls> }) {
  if (!load.data?.calls.length && !load.data?.sample.length && load.error === undefined)
    return load.isLoading ? <span class="progress unseen" /> : null;
  return (
    <Panel title={title} note={note} class="bounded">
      <Loaded load={load}>
        {({ calls, omitted, message, sample }) => (
          <>
            <SampleNotice what="the calls" periods={sample} />
            {message && <Notice>Some calls are missing: {message}</Notice>}
            <div class="calls">
              {calls.map((call, i) => (
                <Row key={i} {...call} />
              ))}
              {calls.length === 0 && <p class="padded muted">The sample has none.</p>}
              {omitted > 0 && <p class="padded muted">{formatNumber(omitted)} more are not listed.</p>}
            </div>
          </>
        )}
      </Loaded>
    </Panel>
  );
}

const Row = ({ title, detail, errors, warning, figures, example }: Call) => (
  <a class="call" href={example && linkTo(`traces/${example.traceId}`, { span: example.spanId })}>
    <span class="what">
      <span class="wrapped mono" title={title}>
        {title}
      </span>
      <span class="row wrap muted">
        {detail}
        {errors > 0 && <Badge tone="bad">{formatNumber(errors)} failed</Badge>}
        {warning && <Badge tone="warn">{warning}</Badge>}
      </span>
    </span>
    <Figures figures={figures} />
  </a>
);
