import { useState } from 'preact/hooks';
import { spanConditions } from '../../analysis/service-filter.ts';
import { scopeOf, serviceField } from '../../analysis/services.ts';
import { spanTotals } from '../../analysis/source.ts';
import { defaultOwner, getJson, request } from '../../client/http.ts';
import { getRules, pathOf } from '../../client/rules.ts';
import { serviceFilter } from '../../client/service-filter.ts';
import { tagValues } from '../../client/tempo.ts';
import { useAction } from '../../client/use-action.ts';
import { useLoad } from '../../client/use-load.ts';
import { Editor } from '../../editor/editor.tsx';
import { formatNumber, formatShare } from '../../model/format.ts';
import { quote } from '../../model/queries.ts';
import { Button, Form, TextInput } from '../../ui/controls.tsx';
import { OwnerSelect } from '../../ui/owner-select.tsx';
import { Notice } from '../../ui/states.tsx';
import { Audience } from '../alerts/audience.tsx';
import { Choice, Field } from '../dashboard-editor/fields.tsx';
import { type Objective, samplesOf } from './budgets.ts';
import { type Draft, defaultName, definitionOf, draftOf } from './objective-draft.ts';
import { alertNames, countQueries, type Definition, groupOfObjective } from './objective-rules.ts';

const kinds = {
  availability: 'Availability, from spans',
  latency: 'Latency, from spans',
  promql: 'Two PromQL queries',
};

/** Says what the objective would have counted in the last hour. Rejects if its queries can't be right. */
async function preview({ indicator }: Definition): Promise<string> {
  const toMs = Date.now();
  const source = { fromMs: toMs - 3_600_000, toMs, get: getJson };
  const count = async (query: string) =>
    indicator.kind === 'promql'
      ? samplesOf(source, `sum_over_time((${query})[1h:1m])`)
      : (await spanTotals(source, query)).totals;
  const [requests = 0, failures = 0] = (await Promise.all(countQueries(indicator).map(count))).map(
    ([one]) => one?.value,
  );
  if (indicator.kind === 'promql' && failures > 1.01 * requests)
    throw new Error('The queries find more failed requests than requests. Check that they are in the right fields.');
  if (requests === 0) return 'The last hour has no such requests.';
  return `In the last hour, ${formatShare(1 - failures / requests, 5)} of ${formatNumber(requests)} requests were good.`;
}

async function save(definition: Definition, owner: string, stored: Objective | undefined): Promise<void> {
  await preview(definition);
  const namespace = owner ? `objectives-${owner}` : 'objectives';
  const group = groupOfObjective(definition);
  if (!stored && (await getRules({ 'file[]': namespace, 'rule_group[]': group.name })).rules.length > 0)
    throw new Error('This service has an objective of this name. Choose another name, or edit that objective.');
  const body = JSON.stringify({ ...group, name: stored?.group.name ?? group.name });
  await request(pathOf(stored?.group.file ?? namespace), {}, { body, owner: stored ? undefined : owner });
}

/** The requests of a service, or of one of its operations, in the environment that the page shows. */
const spansOf = (service: string, operation = ''): string =>
  [scopeOf(service.trim()).condition, ...spanConditions(serviceFilter()), operation && `name = ${quote(operation)}`]
    .filter(Boolean)
    .join(' && ');

interface FormProps {
  /** If set, the form doesn't ask for it. */
  readonly service: string | undefined;
  readonly stored: Objective | undefined;
  onClose(): void;
}

/** Makes, changes or deletes an objective. Its names and its owner stay, because they identify its recorded series. */
export function ObjectiveForm({ service, stored, onClose }: FormProps) {
  const [draft, setDraft] = useState(draftOf(stored?.service ?? service ?? '', stored));
  const [owner, setOwner] = useState(stored ? (stored.group.owner ?? '') : defaultOwner());
  const [tried, setTried] = useState<{ draft: Draft; text: string }>();
  const { error, run } = useAction();
  const set = (key: keyof Draft) => (value: string) => setDraft((before) => ({ ...before, [key]: value }));
  const spans = draft.spans.trim() || spansOf(draft.service);
  const definition = () => definitionOf({ ...draft, spans });
  const tryIt = () => run(async () => setTried({ draft, text: await preview(definition()) }));
  const services = useLoad((signal) => tagValues(serviceField, '', signal), [], { isTimeless: true }).data ?? [];
  const scope = services.includes(draft.service) && `{ ${spansOf(draft.service)} }`;
  const operations =
    useLoad(async (signal) => (scope ? tagValues('name', scope, signal) : []), [scope], { isTimeless: true }).data ??
    [];
  const choices = ['', ...operations].map((name) => [spansOf(draft.service, name), name || 'All operations'] as const);

  async function remove({ name, group }: Objective): Promise<void> {
    if (!confirm(`Delete the objective “${name}” with its alerts?`)) return;
    await request(pathOf(group.file, group.name), {}, { method: 'DELETE' });
    onClose();
  }
  const text = (key: keyof Draft, label: string, hint = '') => (
    <Field name={label}>
      <TextInput
        {...{ label, hint }}
        {...(key === 'service' && { suggestions: services })}
        value={draft[key]}
        onInput={set(key)}
      />
    </Field>
  );
  const rate = (key: keyof Draft, label: string, hint: string) => (
    <Field name={label}>
      <Editor
        language="promql"
        {...{ label, hint }}
        value={draft[key]}
        error={undefined}
        onChange={set(key)}
        onRun={tryIt}
      />
    </Field>
  );
  return (
    <Form
      class="fields padded objective-form"
      onSubmit={() => run(() => save(definition(), owner, stored).then(onClose))}
    >
      <h3>{stored ? `${stored.service}: ${stored.name}` : 'New objective'}</h3>
      <div class="field-grid">
        {!stored && service === undefined && text('service', 'Service')}
        {!stored && text('name', 'Name', defaultName(draft))}
        <Choice name="Measure" value={draft.kind} options={Object.entries(kinds)} onChange={set('kind')} />
        {draft.kind === 'latency' && text('limit', 'Good up to')}
        {text('percent', 'Target, in percent')}
        <Choice
          name="Window, in days"
          value={draft.days}
          options={['7', '14', '28', '30', '90']}
          onChange={set('days')}
        />
        {draft.kind !== 'promql' && (
          <Choice
            name="Operation"
            value={spans}
            options={choices.some(([value]) => value === spans) ? choices : [[spans, 'As below'], ...choices]}
            onChange={set('spans')}
          />
        )}
      </div>
      {draft.kind === 'promql' ? (
        <>
          {rate('requests', 'All requests, per second', 'rate(http_requests_total{job="shop"}[5m])')}
          {rate(
            'failures',
            'Failed or slow requests, per second',
            'rate(http_requests_total{job="shop", code=~"5.."}[5m])',
          )}
        </>
      ) : (
        <Field name="Spans that count">
          <TextInput
            label="Spans that count"
            value={draft.spans || spans}
            onInput={(typed) => set('spans')(typed || ' ')}
          />
        </Field>
      )}
      {text('runbook', 'Runbook', 'https://…')}
      <Audience
        name={alertNames.critical}
        labels={{ severity: 'critical', service_name: draft.service, objective: draft.name || defaultName(draft) }}
        owner={owner}
      />
      {error && <Notice tone="bad">{error.message}</Notice>}
      {tried?.draft === draft && <p role="status">{tried.text}</p>}
      <div class="row wrap">
        {!stored && <OwnerSelect value={owner} onChange={setOwner} />}
        <Button kind="primary">Save</Button>
        <Button onClick={tryIt}>Preview</Button>
        <Button onClick={onClose}>Cancel</Button>
        {stored && <Button icon="trash" label="Delete the objective" onClick={() => run(() => remove(stored))} />}
      </div>
    </Form>
  );
}
