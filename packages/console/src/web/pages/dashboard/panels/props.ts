import type { Place } from '../data/field-scope.ts';
import type { Mark } from '../data/lookups.ts';
import type { Exemplar } from '../data/run-request.ts';
import type { PanelData } from '../values/panel-data.ts';

/** What every type of panel is drawn from. Sizes are in pixels. */
export interface PanelProps extends PanelData {
  readonly width: number;
  readonly height: number;
  readonly exemplars: readonly Exemplar[];
  readonly marks: readonly Mark[];
  /** Whether a value leads anywhere. */
  hasLinks(place: Place): boolean;
  /** Opens a menu with the links of a value. */
  showLinks(event: MouseEvent, place: Place): void;
}
