import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { defaultOwner, getJson, mayChange, request } from '../../client/http.ts';
import { useAction } from '../../client/use-action.ts';
import { useLoad } from '../../client/use-load.ts';
import { refresh, view } from '../../client/view.ts';
import { formatSecond } from '../../model/format.ts';
import { timeParameter } from '../../model/pasted.ts';
import { Button, Form, TextInput } from '../../ui/controls.tsx';
import { OwnerBadge, OwnerSelect } from '../../ui/owner-select.tsx';
import { Panel } from '../../ui/panel.tsx';
import { Notice } from '../../ui/states.tsx';
import { Field } from '../dashboard-editor/fields.tsx';

interface Marker {
  readonly id: number;
  readonly time: number;
  readonly text: string;
  readonly owner?: string;
}

/** Adds a marker to a dashboard, and removes those in the view's range. A marker has its dashboard's owner, if there is one. */
export function MarkerDialog({
  uid,
  hasOwner,
  timeMs,
  onClose,
}: {
  uid: string;
  hasOwner: boolean;
  timeMs: number;
  onClose(): void;
}) {
  const ref = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => ref.current!.showModal(), []);
  const [text, setText] = useState('');
  const [tags, setTags] = useState('');
  const [typedTime, setTypedTime] = useState(formatSecond(timeMs));
  const [owner, setOwner] = useState(defaultOwner());
  const { error, run } = useAction();
  const range = { from: Math.floor(view.range.fromMs), to: Math.ceil(view.range.toMs) };
  const markers = useLoad(
    (signal) => getJson<Marker[]>('api/annotations', { dashboardUID: uid, ...range }, signal),
    [],
  ).data;
  async function add(): Promise<void> {
    const time = Number(timeParameter(typedTime, ''));
    if (!(time > 1e11)) throw new Error(`Type a time such as ${formatSecond(timeMs)}.`);
    const body = JSON.stringify({ dashboardUID: uid, time, text: text.trim(), tags: tags.split(',') });
    await request('api/annotations', {}, { body, owner: hasOwner ? undefined : owner });
    ref.current?.close();
    refresh();
  }
  const remove = (id: number) => request(`api/annotations/${id}`, {}, { method: 'DELETE' }).then(refresh);
  return (
    <dialog ref={ref} class="board-data marker" aria-label="Add a marker" onClose={onClose}>
      <Panel title="Add a marker" note="to all charts of this dashboard">
        <Form class="fields padded" onSubmit={() => run(add)}>
          <Field name="What has happened">
            <TextInput label="What has happened" hint="" value={text} onInput={setText} />
          </Field>
          <Field name="Time">
            <TextInput label="Time" value={typedTime} onInput={setTypedTime} />
          </Field>
          <Field name="Tags">
            <TextInput label="Tags" hint="Such as deploy, cart" value={tags} onInput={setTags} />
          </Field>
          {error && <Notice tone="bad">{error.message}</Notice>}
          <div class="row">
            {!hasOwner && <OwnerSelect value={owner} onChange={setOwner} />}
            <Button kind="primary">Add</Button>
            <Button onClick={() => ref.current!.close()}>Close</Button>
          </div>
          {markers?.map((one) => (
            <div key={one.id} class="row">
              <span class="clip grow" title={one.text}>
                <small class="muted">{formatSecond(one.time)}</small> {one.text}
              </span>
              <OwnerBadge owner={one.owner} />
              {mayChange(one.owner) && (
                <Button
                  kind="quiet"
                  icon="trash"
                  label={`Remove the marker ${one.text}`}
                  onClick={() => run(() => remove(one.id))}
                />
              )}
            </div>
          ))}
        </Form>
      </Panel>
    </dialog>
  );
}
