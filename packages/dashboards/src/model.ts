import type { Json, JsonPath } from './json.ts';

/** A dashboard of any schema. Missing strings are empty. */
export interface Dashboard {
  readonly schema: 1 | 2;
  /** Leads to the object that has `title`: empty, `['dashboard']` or `['spec']`. */
  readonly path: JsonPath;
  readonly uid: string;
  readonly title: string;
  readonly description: string;
  readonly tags: readonly string[];
  readonly from: string;
  readonly to: string;
  /** A duration such as `30s`. */
  readonly refresh: string;
  readonly timeSettings: TimeSettings;
  readonly variables: readonly Variable[];
  readonly annotations: readonly Annotation[];
  /** Grafana's `DashboardLink`s. */
  readonly links: readonly Json[];
  readonly layout: Layout;
  /** All panels of the layout, without rows. */
  readonly panels: readonly Panel[];
}

/** A dashboard's calendar, and what its time picker offers. */
export interface TimeSettings {
  /** `utc`, `browser` or a name of IANA. */
  readonly zone: string;
  /** Sunday is 0. */
  readonly weekStartDay: number;
  /** January is 0. */
  readonly fiscalStartMonth: number;
  /** A range that ends now ends this much earlier. */
  readonly delayMs: number;
  /** The choices for the refresh, such as `30s`. */
  readonly pauses: readonly string[];
  readonly ranges: readonly { readonly name: string; readonly from: string; readonly to: string }[];
}

export type Layout = Grid | { readonly kind: 'rows' | 'tabs'; readonly sections: readonly Section[] };

export interface Grid {
  readonly kind: 'grid';
  readonly panels: readonly Panel[];
  /** If set, the panels fill this many columns in their order, and only their boxes' heights count. */
  readonly columns?: number;
}

/** A row or a tab. */
export interface Section {
  readonly path: JsonPath;
  readonly title: string;
  readonly hasHeader: boolean;
  readonly isCollapsed: boolean;
  /** The name of a variable. The section is shown once for each of its values. */
  readonly repeat: string;
  /** Grafana's `ConditionalRenderingGroupSpec`. */
  readonly condition?: Json | undefined;
  readonly layout: Layout;
}

/** A place in a grid of 24 columns. A unit of height is 30 pixels and a gap of 8. */
export interface Box {
  readonly x: number;
  readonly y: number;
  readonly w: number;
  readonly h: number;
}

export interface Panel {
  /** Unique within the dashboard. A panel whose id is missing or taken gets a free one. */
  readonly id: number;
  /** Leads to the panel in schema 1, and to its element in schema 2. */
  readonly path: JsonPath;
  /** Leads to the object that places it: the panel in schema 1, and the `spec` of its layout item in schema 2. */
  readonly boxPath: JsonPath;
  readonly box: Box;
  /** Old types are replaced together with their options: `graph` becomes `timeseries`, for example. */
  readonly type: string;
  readonly title: string;
  readonly description: string;
  readonly isTransparent: boolean;
  readonly repeat?: { readonly variable: string; readonly isVertical: boolean; readonly perRow: number } | undefined;
  readonly condition?: Json | undefined;
  readonly queries: readonly Query[];
  /** The least step. */
  readonly interval: string;
  readonly maxDataPoints: number | undefined;
  readonly timeFrom: string;
  readonly timeShift: string;
  /** Whether its header leaves out `timeFrom` and `timeShift`. */
  readonly hidesTime: boolean;
  readonly transformations: readonly Transformation[];
  readonly options: Json;
  readonly fieldConfig: FieldConfig;
  /** Grafana's `DataLink`s. */
  readonly links: readonly Json[];
  /** What the panel uses and SignalDB doesn't have, such as `panel type "geomap"`. */
  readonly lacks: readonly string[];
}

export interface FieldConfig {
  readonly defaults: Json;
  readonly overrides: readonly Override[];
}

export interface Override {
  readonly matcher: { readonly id: string; readonly options?: unknown };
  readonly properties: readonly { readonly id: string; readonly value?: unknown }[];
}

export interface Transformation {
  readonly id: string;
  readonly options: Json;
  /** Selects the frames that it applies to. */
  readonly filter?: Json | undefined;
}

export type Language = 'promql' | 'logql' | 'traceql' | 'sql';

export interface Query {
  readonly refId: string;
  /** Undefined if the query is for another database. */
  readonly language: Language | undefined;
  /** The type of its data source. */
  readonly source: string;
  readonly text: string;
  readonly isHidden: boolean;
  /** Leads to `target`. */
  readonly path: JsonPath;
  /** The member of `target` that has the text. */
  readonly textKey: string;
  /** The data source's own options, such as `legendFormat` and `instant`. */
  readonly target: Json;
}

export interface Choice {
  readonly text: string;
  readonly value: string;
}

export interface Variable {
  readonly name: string;
  /** `query`, `custom`, `interval`, `textbox`, `constant`, `datasource`, `adhoc`, `groupby` or `switch`. */
  readonly type: string;
  readonly label: string;
  readonly description: string;
  readonly hide: 'nothing' | 'label' | 'variable';
  readonly isMulti: boolean;
  readonly hasAll: boolean;
  readonly allValue: string;
  /** The values that were chosen when the dashboard was saved. A filter is written `key|operator|value`. */
  readonly saved: readonly string[];
  readonly language: Language | undefined;
  /** A string, or the data source's own object. */
  readonly query: string | Json;
  readonly regex: string;
  /** Grafana's `VariableSort` of schema 1. */
  readonly sort: number;
  /** Whether its choices are loaded again when the range changes. */
  readonly followsRange: boolean;
  /** The variable as it is in the file, for the options of single types. */
  readonly spec: Json;
  readonly lacks: readonly string[];
}

/** A query whose results are marked on all charts. */
export interface Annotation {
  readonly name: string;
  readonly color: string;
  readonly isEnabled: boolean;
  readonly isHidden: boolean;
  /** Grafana's `AnnotationPanelFilter`. */
  readonly filter: Json;
  readonly query: Query;
  /** If set, it marks stored annotations instead: those with the tags, or without `tags` the dashboard's own. */
  readonly stored?:
    | { readonly tags?: readonly string[]; readonly matchesAny: boolean; readonly limit: number }
    | undefined;
}
