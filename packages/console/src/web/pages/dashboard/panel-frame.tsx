import { interpolate, listOf, type PlacedPanel, stringOf } from '@signaldb/dashboards';
import type { ComponentChildren } from 'preact';
import { useErrorBoundary, useLayoutEffect, useMemo, useState } from 'preact/hooks';
import { linkWith, view } from '../../client/view.ts';
import { clock } from '../../model/clock.ts';
import { Icon } from '../../ui/icon.tsx';
import { lazy } from '../../ui/lazy.tsx';
import { useInView } from '../../ui/use-in-view.ts';
import type { Board } from './board.ts';
import type { Place } from './data/field-scope.ts';
import { isTime } from './data/frames.ts';
import { alertLinks, causeLinks, dataLinks, queryLink, writtenLinks } from './data/links.ts';
import { panelRange } from './data/panel-range.ts';
import { nameOf, prepare } from './data/prepare.ts';
import { panelType } from './panels/by-type.ts';
import { useSize } from './panels/drawing.ts';
import type { PanelProps } from './panels/props.ts';
import { Markup } from './panels/text.tsx';
import { usePanelData } from './use-panel-data.ts';

const DataDialog = lazy(async () => (await import('./data-dialog.tsx')).DataDialog);

interface FrameProps {
  readonly placed: PlacedPanel;
  readonly board: Board;
}

export const titleCharsMax = 300;

type State = 'loading' | 'ok' | 'empty' | 'error' | 'unsupported';

function Frame({
  placed: { panel, box },
  state,
  children,
}: FrameProps & { state: State; children: ComponentChildren }) {
  return (
    <section
      class={`board-panel ${panel.isTransparent ? 'transparent' : ''} ${box.w <= 4 ? 'narrow' : ''}`}
      style={{ '--x': box.x + 1, '--y': box.y + 1, '--w': box.w, '--h': box.h }}
      data-panel-id={panel.id}
      data-panel-state={panel.lacks.length > 0 ? 'unsupported' : state}
    >
      {children}
    </section>
  );
}

/** An option that can't be drawn spoils only its own panel. */
export function PanelFrame(props: FrameProps) {
  const [error, reset] = useErrorBoundary();
  useLayoutEffect(() => void (error && reset()), [props.placed.panel, view.nowMs]);
  if (!error) return <LoadedPanel {...props} />;
  const { panel, isFirst } = props.placed;
  return (
    <Frame {...props} state="error">
      <header>
        <h2 class="clip">{panel.title}</h2>
        {isFirst && props.board.editor?.panelTools(panel)}
      </header>
      <p class="board-note bad-text">This panel can't be drawn: {error.message}</p>
    </Frame>
  );
}

function Header({
  placed,
  board,
  requests,
  notes,
  hasFailed,
  frames,
}: FrameProps &
  Pick<ReturnType<typeof usePanelData>, 'requests'> & {
    notes: readonly string[];
    hasFailed: boolean;
    frames: PanelProps['frames'] | undefined;
  }) {
  const { panel, scope, key, isFirst } = placed;
  const title = interpolate(panel.title.slice(0, titleCharsMax), scope, 'text').slice(0, titleCharsMax);
  const [showsData, setShowsData] = useState(false);
  const showAll = (event: MouseEvent) => {
    const { actions, selections } = board;
    const isAlone = view.params.has('viewPanel');
    const alone = {
      title: isAlone ? 'Show all panels' : 'Show this panel alone',
      href: linkWith({ viewPanel: isAlone ? '' : isFirst ? panel.id : key }),
    };
    const content = (
      <>
        {notes.map((note) => (
          <pre key={note}>{note}</pre>
        ))}
        {panel.description && <Markup text={interpolate(panel.description, scope, 'text')} />}
      </>
    );
    board.showMenu({
      event,
      title,
      content,
      actions: {
        'Edit this panel': actions && (() => actions.edit(panel.id)),
        'Copy to another dashboard': actions && (() => actions.copy(panel.id)),
        'Add a marker':
          actions?.mark &&
          (() => actions.mark!(view.to === 'now' ? Date.now() : Math.min(view.range.toMs, Date.now()))),
        'Show the data': frames?.some(({ length }) => length > 0) ? () => setShowsData(true) : undefined,
      },
      links: [
        ...writtenLinks(panel.links, scope),
        ...requests.map(queryLink),
        ...alertLinks(panel, scope, selections),
        alone,
      ],
    });
  };
  const timeNote = panelRange(panel, scope, view).note;
  return (
    <header class={title ? '' : 'untitled'}>
      {title && (
        <h2 class="clip" title={[title, panel.description].filter(Boolean).join('\n\n')}>
          {title}
        </h2>
      )}
      {title && (panel.description || panel.links.length > 0) && (
        <button
          type="button"
          class="panel-hint"
          aria-label={`${panel.description ? 'Description' : 'Links'} of ${title}`}
          onClick={showAll}
        >
          {panel.description && <Icon name="info" />}
          {panel.links.length > 0 && <Icon name="link" />}
        </button>
      )}
      {timeNote && <small class="muted clip">{timeNote}</small>}
      <span class="panel-tools">
        {isFirst && board.editor?.panelTools(panel)}
        <button
          type="button"
          class={`button quiet ${notes.length === 0 ? 'more' : hasFailed ? 'failing' : 'warning'}`}
          aria-label={`Queries and links of ${title || 'the panel'}`}
          title={notes.join('\n') || undefined}
          onClick={showAll}
        >
          {notes.length > 0 ? <Icon name="alert" /> : '⋯'}
        </button>
      </span>
      {showsData && <DataDialog title={title} frames={frames ?? []} onClose={() => setShowsData(false)} />}
    </header>
  );
}

function fieldNames(...input: Parameters<typeof prepare>): string[] {
  try {
    return [...new Set(prepare(...input).flatMap(({ fields }) => fields.map(nameOf)))];
  } catch {
    return []; // The panel shows the error.
  }
}

function LoadedPanel({ placed, board }: FrameProps) {
  const { panel, scope } = placed;
  const { ref, width, height } = useSize<HTMLDivElement>();
  const isInView = useInView(ref);
  const { data, requests, isLoading, isRunning, errors, exemplars } = usePanelData(
    panel,
    scope,
    board,
    width,
    isInView,
  );
  const look = { theme: board.theme, timeZone: clock.zone || 'browser', scope };
  const form = useMemo(
    () => JSON.stringify([panel.type, panel.options, panel.fieldConfig, panel.transformations]),
    [panel],
  );
  const frames = useMemo(() => data && prepare(panel, data.frames, look), [data, form, look.theme, look.timeZone]);
  const isEdited = placed.isFirst && board.editor?.panelId === panel.id;
  useLayoutEffect(() => {
    if (isEdited)
      board.editor!.onResults({ id: panel.id, fieldNames: (variant) => fieldNames(variant, data?.frames ?? [], look) });
  }, [isEdited, data]);
  const { Content, drawsEmpty } = panelType(panel.type);
  const hasRows = frames?.some(({ length, fields }) => length > 0 && fields.length > 0);
  const isEmpty = !hasRows && !['text', 'dashlist', 'alertlist'].includes(panel.type);
  const state =
    isLoading && panel.queries.length > 0 ? 'loading' : errors.length > 0 ? 'error' : isEmpty ? 'empty' : 'ok';
  const lacks = panel.lacks.length > 0 ? `Not supported: ${panel.lacks.join(', ')}` : '';

  function content(): ComponentChildren {
    if (errors.length > 0 && !hasRows) return <p class="board-note bad-text">{errors[0]}</p>;
    if (!data || !frames || width === 0 || (lacks && !hasRows)) return null;
    if (!hasRows && !drawsEmpty)
      return <p class="board-note">{stringOf(panel.fieldConfig.defaults.noValue) || 'No data'}</p>;
    const linksAt = (place: Place) => [...dataLinks(place, scope), ...causeLinks(place, data.requests, data.range)];
    const showLinks: PanelProps['showLinks'] = (event, place) => {
      const asked = data.requests.filter(({ query }) => query.refId === place.frame.refId);
      const timeMs = panel.type === 'timeseries' && place.frame.fields.find(isTime)?.values[place.rowIndex ?? -1];
      const mark = timeMs ? board.actions?.mark : undefined;
      const actions = { 'Add a marker here': mark && (() => mark(timeMs)) };
      board.showMenu({
        event,
        title: nameOf(place.field),
        actions,
        links: [...linksAt(place), ...asked.map(queryLink)],
      });
    };
    const marks = board.marks.filter(
      ({ panelId, annotation: { filter } }) =>
        (!panelId || panelId === panel.id) &&
        (!filter.ids || listOf(filter.ids).includes(panel.id) !== !!filter.exclude),
    );
    return (
      <Content
        key={form}
        {...{ panel, frames, look, width, height, exemplars, marks, showLinks }}
        range={data.range}
        hasLinks={(place) => linksAt(place).length > 0}
      />
    );
  }

  return (
    <Frame {...{ placed, board, state }}>
      {isRunning && (
        <div class="progress">
          <div class="progress-bar" role="progressbar" aria-label="Loading" />
        </div>
      )}
      <Header
        {...{ placed, board, requests, frames }}
        notes={[...new Set([...errors, ...(data?.warnings ?? [])])]}
        hasFailed={errors.length > 0}
      />
      {lacks && (
        <p class="board-warning" title={lacks}>
          {lacks}
        </p>
      )}
      <div ref={ref} class="board-body">
        {content()}
      </div>
    </Frame>
  );
}
