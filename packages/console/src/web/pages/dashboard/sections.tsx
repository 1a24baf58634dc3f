import { type Arrangement, interpolate, type PlacedPanel, type PlacedSection } from '@signaldb/dashboards';
import { useLayoutEffect, useState } from 'preact/hooks';
import { visit } from '../../client/view.ts';
import { formatCount } from '../../model/format.ts';
import { Tabs } from '../../ui/controls.tsx';
import { Icon } from '../../ui/icon.tsx';
import type { Board } from './board.ts';
import { PanelFrame, titleCharsMax } from './panel-frame.tsx';

export const panelsIn = (part: Arrangement): readonly PlacedPanel[] =>
  part.kind === 'grid' ? part.panels : part.sections.flatMap(({ content }) => panelsIn(content));

const titleOf = ({ section, scope }: PlacedSection) =>
  interpolate(section.title.slice(0, titleCharsMax), scope, 'text').slice(0, titleCharsMax);

/** The state of a row or of tabs. The back button finds it as it was. */
function useSectionState({ sectionStates }: Board, key: string, initial: number): [number, (state: number) => void] {
  const [, redraw] = useState({});
  const state = sectionStates.get(key) ?? visit.get(key) ?? initial;
  sectionStates.set(key, state);
  visit.set(key, state);
  function set(next: number): void {
    sectionStates.set(key, next);
    redraw({});
  }
  return [state, set];
}

const hasEditedPanel = ({ content }: PlacedSection, { editor }: Board): boolean =>
  editor !== undefined && panelsIn(content).some(({ panel }) => panel.id === editor.panelId);

function Row({ placed, board }: { placed: PlacedSection; board: Board }) {
  const { section, content, key } = placed;
  const [state, setState] = useSectionState(board, `row ${key} ${section.isCollapsed}`, Number(!section.isCollapsed));
  const isOpen = state === 1 || !section.hasHeader;
  const isEdited = hasEditedPanel(placed, board);
  useLayoutEffect(() => void (isEdited && setState(1)), [isEdited]);
  return (
    <>
      {section.hasHeader && (
        <div class="row">
          <button
            type="button"
            class={`board-row ${board.editor ? '' : 'grow'}`}
            aria-expanded={isOpen}
            onClick={() => setState(Number(!isOpen))}
          >
            <Icon name={isOpen ? 'down' : 'right'} />
            <strong class="clip">{titleOf(placed) || <span class="unseen">Row</span>}</strong>
            {!isOpen && <span class="muted">{formatCount(panelsIn(content).length, 'panel')}</span>}
          </button>
          {placed.isFirst && board.editor?.rowTools(section)}
        </div>
      )}
      {isOpen && <Sections part={content} board={board} />}
    </>
  );
}

function TabbedSections({ sections, board }: { sections: readonly PlacedSection[]; board: Board }) {
  const [index, setIndex] = useSectionState(board, `tabs ${sections[0]?.key}`, 0);
  const edited = sections.findIndex((section) => hasEditedPanel(section, board));
  useLayoutEffect(() => void (edited >= 0 && setIndex(edited)), [edited]);
  const shown = sections[index] ?? sections[0];
  if (!shown) return null;
  return (
    <>
      <div class="row wrap">
        <Tabs
          value={shown.key}
          options={sections.map((section) => [section.key, titleOf(section) || 'Tab'])}
          onChange={(key) => setIndex(sections.findIndex((section) => section.key === key))}
        />
        {board.editor?.rowTools(shown.section)}
      </div>
      <Sections key={shown.key} part={shown.content} board={board} />
    </>
  );
}

export function Sections({ part, board }: { part: Arrangement; board: Board }) {
  if (part.kind === 'tabs') return <TabbedSections sections={part.sections} board={board} />;
  if (part.kind !== 'grid')
    return (
      <>
        {part.sections.map((placed) => (
          <Row key={placed.key} placed={placed} board={board} />
        ))}
      </>
    );
  if (part.panels.length === 0) return null;
  return (
    <div class="board-grid">
      {part.panels.map((placed) => (
        <PanelFrame key={placed.key} placed={placed} board={board} />
      ))}
    </div>
  );
}
