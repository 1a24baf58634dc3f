import { useId, useRef, useState } from 'preact/hooks';
import { defaultOwner, getJson, mayChange, mayEdit, request } from '../client/http.ts';
import { useAction } from '../client/use-action.ts';
import { useLoad } from '../client/use-load.ts';
import { linkTo, view } from '../client/view.ts';
import { Button, Form, TextInput } from './controls.tsx';
import { Icon } from './icon.tsx';
import { OwnerBadge, OwnerSelect } from './owner-select.tsx';
import { Loaded, Notice } from './states.tsx';

interface SavedSearch {
  readonly uid: string;
  readonly name: string;
  readonly signal: 'logs' | 'traces';
  readonly params: string;
  readonly owner?: string;
}

/** A saved search opens in the present tenant and time range, without a selection. */
const unsaved = ['tenant', 'from', 'to', 'refresh', 'timezone', 'line', 'around', 'whole'];
const savedPart = (params: URLSearchParams) =>
  new URLSearchParams([...params].filter(([name]) => !unsaved.includes(name)));

function linkOf({ signal, params }: SavedSearch): string {
  const own = savedPart(new URLSearchParams(params));
  return linkTo(signal, Object.fromEntries([...own.keys()].map((name) => [name, own.getAll(name)])));
}

function Searches({ signal, onChoose }: Pick<SavedSearch, 'signal'> & { onChoose(): void }) {
  const [name, setName] = useState('');
  const [owner, setOwner] = useState(defaultOwner());
  const [deleted, setDeleted] = useState<SavedSearch>();
  const action = useAction();
  const load = useLoad(
    async (abort) => {
      const { searches } = await getJson<{ searches: SavedSearch[] }>('api/searches', {}, abort);
      return searches.filter((search) => search.signal === signal);
    },
    [signal],
  );
  const replaced = load.data?.find((search) => search.name === name.trim() && (search.owner ?? '') === owner);
  const put = ({ uid, owner, ...search }: SavedSearch) =>
    action.run(async () => {
      if (!search.name) throw new Error('Give the search a name.');
      await request(`api/searches/${uid}`, { owner }, { method: 'PUT', body: JSON.stringify(search) });
      setName('');
      setDeleted(undefined);
      load.retry();
    });
  const remove = (search: SavedSearch) =>
    action.run(async () => {
      await request(`api/searches/${search.uid}`, {}, { method: 'DELETE' });
      setDeleted(search);
      load.retry();
    });
  const save = () => {
    const uid = replaced?.uid ?? crypto.getRandomValues(new Uint32Array(2)).join('-');
    put({ uid, name: name.trim(), signal, owner, params: String(savedPart(view.params)) });
  };
  const row = (search: SavedSearch) => (
    <div key={search.uid} class="row">
      <a class="grow clip" href={linkOf(search)} onClick={onChoose}>
        {search.name}
      </a>
      <OwnerBadge owner={search.owner} />
      {mayChange(search.owner) && (
        <Button kind="quiet" icon="trash" label={`Delete ${search.name}`} onClick={() => remove(search)} />
      )}
    </div>
  );
  return (
    <>
      {mayEdit() && (
        <Form class="row wrap" onSubmit={save}>
          <TextInput label="Name of this search" value={name} onInput={setName} />
          <OwnerSelect value={owner} onChange={setOwner} />
          <Button kind="primary">{replaced ? 'Replace' : 'Save'}</Button>
        </Form>
      )}
      {action.error && <Notice tone="bad">{action.error.message}</Notice>}
      {deleted && (
        <Notice tone="good">
          “{deleted.name}” is deleted. <Button onClick={() => put(deleted)}>Undo</Button>
        </Notice>
      )}
      <Loaded load={load}>
        {(searches) =>
          searches.length > 0 ? searches.map(row) : <span class="muted">No search of {signal} is saved yet.</span>
        }
      </Loaded>
    </>
  );
}

/** A menu that opens the tenant's saved searches, and saves the present view as one. */
export function SavedSearches({ signal }: Pick<SavedSearch, 'signal'>) {
  const [id, popover] = [useId(), useRef<HTMLDivElement>(null)];
  const [isOpen, setIsOpen] = useState(false);
  return (
    <>
      <button type="button" class="button" popovertarget={id}>
        <span class="optional">
          <Icon name="star" />
        </span>
        Saved
      </button>
      <div
        ref={popover}
        id={id}
        class="saved-searches"
        popover="auto"
        onBeforeToggle={({ newState }) => setIsOpen(newState === 'open')}
      >
        {isOpen && <Searches signal={signal} onChoose={() => popover.current!.hidePopover()} />}
      </div>
    </>
  );
}
