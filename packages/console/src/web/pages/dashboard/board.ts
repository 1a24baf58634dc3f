import type { GrafanaTheme2 } from '@grafana/data';
import type { Panel, Section, Selection } from '@signaldb/dashboards';
import type { ComponentChildren } from 'preact';
import type { Mark } from './data/lookups.ts';
import type { Menu } from './link-menu.tsx';

/** What the editor adds to a dashboard. */
export interface BoardEditor {
  /** The panel that is being edited. */
  readonly panelId: number | undefined;
  /** Stands in the header of each panel, but not of its repetitions. */
  panelTools(panel: Panel): ComponentChildren;
  rowTools(section: Section): ComponentChildren;
  /** Called when the edited panel has results. `fieldNames` applies a variant of the panel to them. */
  onResults(results: { readonly id: number; fieldNames(panel: Panel): string[] }): void;
}

/** What an editor can do from a panel's menu. */
export interface PanelActions {
  edit(panelId: number): void;
  copy(panelId: number): void;
  /** Opens the form for a marker at this time. Undefined if the user may add none. */
  readonly mark: ((timeMs: number) => void) | undefined;
}

/** What all panels of a dashboard share. */
export interface Board {
  readonly selections: readonly Selection[];
  /** Whether variables are loading. Panels wait for them. */
  readonly isWaiting: boolean;
  readonly theme: GrafanaTheme2;
  readonly marks: readonly Mark[];
  readonly editor?: BoardEditor | undefined;
  readonly actions?: PanelActions | undefined;
  /** Which rows are open and which tabs are chosen. It outlasts the view of a single panel. */
  readonly sectionStates: Map<string, number>;
  showMenu(menu: Menu): void;
}
