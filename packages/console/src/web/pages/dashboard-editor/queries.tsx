import { type Json, type Language, type Query, stringOf } from '@signaldb/dashboards';
import * as edit from '@signaldb/dashboards/edit';
import { useState } from 'preact/hooks';
import { Editor } from '../../editor/editor.tsx';
import { languageNames } from '../../model/alerts/rule-draft.ts';
import { Button, Select, useDraft } from '../../ui/controls.tsx';
import type { PanelEditing } from './editing.ts';
import { Switch, TextField } from './fields.tsx';
import { LogPicker, MetricPicker } from './query-pickers.tsx';

const formats = { time_series: 'As time series', table: 'As a table', heatmap: 'As buckets' };

/** A panel's queries. Their language can be chosen while all are empty. */
export function Queries(props: PanelEditing) {
  const { json, panel, onChange } = props;
  const queries = edit.ownQueries(panel);
  if (queries.length < panel.queries.length) return <p class="muted">This panel shows the results of another one.</p>;
  return (
    <>
      {queries.map((query) => (
        <QueryEditor key={`${query.refId} ${query.language}`} {...props} query={query} />
      ))}
      <Button icon="plus" onClick={() => onChange(edit.withNewQuery(json, panel))}>
        Add a query
      </Button>
    </>
  );
}

function QueryEditor({ json, dashboard, panel, query, onChange }: PanelEditing & { query: Query }) {
  const { language, refId, target } = query;
  const [text, setText] = useDraft(query.text);
  const set = (members: Json) => onChange(edit.withQuery(json, query, members));
  const apply = (typed: string) => typed !== query.text && onChange(edit.withQueryText(json, panel, query, typed));
  const variables = dashboard.variables
    .filter(({ type }) => type !== 'datasource' && type !== 'adhoc')
    .map(({ name }) => `$${name}`);
  const [picked, setPicked] = useState('');
  function onPick(written: string): void {
    setPicked(written);
    setText(written);
    apply(written);
  }
  // A picker would overwrite a query that the user has typed.
  const picks = text === '' || text === picked;
  const choosesLanguage = query === panel.queries[0] && panel.queries.every((one) => one.language && !one.text);
  const hasSeries = language && language !== 'sql' && panel.type !== 'logs';
  return (
    <div class="query" onFocusOut={({ target }) => (target as Element).closest('.editor') && apply(text)}>
      <div class="row">
        <strong>Query {refId}</strong>
        {choosesLanguage && (
          <Select
            label="Language"
            value={language!}
            options={Object.entries(languageNames)}
            onChange={(to) => onChange(edit.withLanguage(json, panel, to as Language))}
          />
        )}
        <small class="grow muted">
          {language ? !choosesLanguage && languageNames[language] : `${query.source}: edit it in the JSON`}
        </small>
        <Switch
          name="Hidden"
          value={query.isHidden}
          onChange={(isHidden) => onChange(edit.withHiddenQuery(json, panel, query, isHidden))}
        />
        <Button
          kind="quiet"
          icon="trash"
          label={`Remove query ${refId}`}
          onClick={() => onChange(edit.withoutQuery(json, panel, query))}
        />
      </div>
      {language && (
        <Editor
          language={language}
          label={`Query ${refId}`}
          hint="A query"
          value={text}
          error={undefined}
          onChange={setText}
          onRun={apply}
          variables={variables}
        />
      )}
      {picks && language === 'promql' && <MetricPicker {...{ variables, onPick }} />}
      {picks && language === 'logql' && <LogPicker {...{ variables, onPick }} showsLines={panel.type === 'logs'} />}
      {hasSeries && (
        <>
          <TextField
            name={`Legend of query ${refId}`}
            hint="Legend, such as {{pod}}"
            value={stringOf(target.legendFormat).replace(/^__auto$/, '')}
            onChange={(legend) => set({ legendFormat: legend || (language === 'promql' ? '__auto' : '') })}
          />
          <div class="side-by-side">
            <Select
              label={`Time of query ${refId}`}
              value={edit.isInstant(query) ? 'Instant' : 'Range'}
              options={['Range', 'Instant']}
              onChange={(to) => onChange(edit.withTiming(json, panel, query, to === 'Instant'))}
            />
            {language === 'promql' && (
              <Select
                label={`Format of query ${refId}`}
                value={stringOf(target.format) || 'time_series'}
                options={Object.entries(formats)}
                onChange={(format) => set({ format })}
              />
            )}
          </div>
        </>
      )}
    </div>
  );
}
