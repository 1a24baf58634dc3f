import { useState } from 'preact/hooks';
import { mayEdit } from '../../client/http.ts';
import { mayChangeOwned } from '../../client/rules.ts';
import { createSilence, endSilence, getSilences, type Silence } from '../../client/silences.ts';
import { useAction } from '../../client/use-action.ts';
import { useLoad } from '../../client/use-load.ts';
import { change, linkWith, param, refresh, view } from '../../client/view.ts';
import { equalTo, type Matcher, matchersText, matching } from '../../model/alerts/silences.ts';
import { formatCount, formatSecond } from '../../model/format.ts';
import { hasAllWords } from '../../model/queries.ts';
import type { Labels } from '../../model/series.ts';
import { Button, Form, TextInput } from '../../ui/controls.tsx';
import { Icon } from '../../ui/icon.tsx';
import { type Column, clipped, DataTable } from '../../ui/lists.tsx';
import { OwnerBadge } from '../../ui/owner-select.tsx';
import { Badge, Panel } from '../../ui/panel.tsx';
import { Empty, Loaded, Notice, Warnings } from '../../ui/states.tsx';
import { useDeliveries } from './deliveries.tsx';
import { filledMatchers, MatcherRows } from './matcher-rows.tsx';
import { refreshMs } from './rule-parts.tsx';

const tones = { active: 'good', pending: 'warn', expired: '' } as const;

export function Silences() {
  const load = useLoad(getSilences, [], { everyMs: refreshMs });
  const deliveries = useDeliveries().all;
  const [text, setText] = useState('');
  const [missed, setMissed] = useState<readonly string[]>([]);
  const ending = useAction();
  const noteChange = ({ warnings }: { warnings: readonly string[] }) =>
    setMissed(
      warnings.map((warning) =>
        warning.startsWith('Alertmanager') ? `The change may not have reached ${warning}` : `Note: ${warning}.`,
      ),
    );
  const end = (silence: Silence) => ending.run(() => endSilence(silence).then(noteChange).then(refresh));
  const silencedCount = ({ ids }: Silence) =>
    deliveries.filter(({ receivers }) => receivers.some(({ silencedBy }) => ids.some((id) => silencedBy.includes(id))))
      .length;
  const columns: Column<Silence>[] = [
    {
      title: 'State',
      cell: (silence) => (
        <span class="row" aria-current={view.params.getAll('id').some((id) => silence.ids.includes(id))}>
          <Badge tone={tones[silence.state]}>{silence.state}</Badge>
          {silence.isShared && <Badge>all tenants</Badge>}
          <OwnerBadge owner={silence.owner} />
          {mayChangeOwned(silence) && silence.state !== 'expired' && (
            <button type="button" class="link" onClick={() => end(silence)}>
              End
            </button>
          )}
        </span>
      ),
    },
    { title: 'Matchers', cell: ({ matchers }) => clipped(matchersText(matchers), 'mono') },
    { title: 'Matches', cell: (one) => (one.state === 'active' ? formatCount(silencedCount(one), 'alert') : '') },
    { title: 'From', cell: ({ startsAt }) => formatSecond(Date.parse(startsAt)).slice(0, -3) },
    { title: 'Until', cell: ({ endsAt }) => formatSecond(Date.parse(endsAt)).slice(0, -3) },
    { title: 'By', cell: ({ createdBy }) => clipped(createdBy) },
    { title: 'Comment', cell: ({ comment }) => clipped(comment) },
  ];
  return (
    <>
      {param('new') && mayEdit() ? (
        <NewSilence key={param('new')} firing={deliveries.map(({ sentLabels }) => sentLabels)} onCreated={noteChange} />
      ) : (
        <div class="row">
          <TextInput label="Find silences" hint="Find by matcher, author or comment" value={text} onInput={setText} />
          {mayEdit() && (
            <a class="button" href={linkWith({ new: '{"alertname":""}' })}>
              <Icon name="plus" /> New silence
            </a>
          )}
        </div>
      )}
      {ending.error && <Notice tone="bad">{ending.error.message}</Notice>}
      <Warnings texts={missed.length > 0 ? missed : (load.data?.warnings ?? [])} />
      <Panel title="Silences" class="fill">
        <Loaded load={load}>
          {({ silences }) => {
            if (silences.length === 0) return <Empty icon="bell" title="No silences" />;
            const shown = silences.filter(({ matchers, state, createdBy, comment }) =>
              hasAllWords([matchersText(matchers), state, createdBy, comment].join(' '), text),
            );
            return <DataTable wraps label="Silences" columns={columns} rows={shown} />;
          }}
        </Loaded>
      </Panel>
    </>
  );
}

/** The link has the labels of an alert, as JSON. */
function matchersInLink(): Matcher[] {
  try {
    return Object.entries(JSON.parse(param('new'))).map(([name, value]) => equalTo(name, String(value)));
  } catch {
    return [];
  }
}

function NewSilence(props: { firing: readonly Labels[]; onCreated(result: { warnings: readonly string[] }): void }) {
  const [rows, setRows] = useState(matchersInLink);
  const [duration, setDuration] = useState('2h');
  const [comment, setComment] = useState('');
  const saving = useAction();
  const matchers = filledMatchers(rows);
  const matched = matching(matchers, props.firing);
  async function save(): Promise<void> {
    const created = await createSilence({ matchers, duration: duration.replaceAll(' ', ''), comment });
    props.onCreated(created);
    change({ new: '', id: created.id });
  }
  const note = matched && `matches ${matched.length} of ${formatCount(props.firing.length, 'firing alert')}`;
  return (
    <Panel title="New silence" note={note}>
      <Form class="" onSubmit={() => saving.run(save)}>
        <MatcherRows rows={rows} setRows={setRows} />
        <div class="row wrap padded condition">
          <Button icon="plus" onClick={() => setRows([...rows, equalTo('', '')])}>
            Add a matcher
          </Button>
          An alert has to match all. Silence it for
          <TextInput
            label="Duration"
            value={duration}
            suggestions={['30m', '2h', '12h', '1d', '1w']}
            onInput={setDuration}
          />
        </div>
        <div class="row padded">
          <TextInput label="Comment" hint="Comment: why, and what happens next" value={comment} onInput={setComment} />
        </div>
        <div class="row padded">
          <Button kind="primary">Create the silence</Button>
          <Button onClick={() => change({ new: '' })}>Cancel</Button>
        </div>
      </Form>
      {saving.error && <Notice tone="bad">{saving.error.message}</Notice>}
    </Panel>
  );
}
