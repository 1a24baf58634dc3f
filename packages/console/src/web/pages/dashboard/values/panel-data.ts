import type { DataFrame } from '@grafana/data';
import type { Panel, RangeMs } from '@signaldb/dashboards';
import type { Look } from '../data/prepare.ts';

/** What a panel's values are computed from. The frames are prepared. */
export interface PanelData {
  readonly panel: Panel;
  readonly frames: readonly DataFrame[];
  readonly look: Look;
  readonly range: RangeMs;
}
