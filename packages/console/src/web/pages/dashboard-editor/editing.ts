import type { Dashboard, Json, Panel } from '@signaldb/dashboards';

/** What the side of the editor shows. A row is known by its index. */
export type Opened =
  | { readonly kind: 'panel' | 'row'; readonly id: number }
  | { readonly kind: 'settings' | 'variables' | 'versions' | 'json'; readonly id?: undefined };

/** One state of a dashboard that is being edited. */
export interface Draft {
  readonly json: Json;
  readonly folderUid: string;
  /** Empty for none. */
  readonly owner: string;
}

/** What all parts of the editor get. */
export interface Editing extends Draft {
  /** Empty until the dashboard is saved. */
  readonly uid: string;
  readonly dashboard: Dashboard;
  readonly opened: Opened | undefined;
  /** The names of the fields that a panel makes of the results of the opened panel. */
  fieldNames(panel: Panel): string[];
  open(opened: Opened | undefined): void;
  /** @throws RangeError if the JSON is no dashboard */
  onChange(json: Json, place?: Partial<Omit<Draft, 'json'>>): void;
  /** Ends the editing, and shows what is stored. */
  onSaved(saved: Draft): void;
}

/** What the parts of a panel's editor get. */
export type PanelEditing = Editing & { readonly panel: Panel };
