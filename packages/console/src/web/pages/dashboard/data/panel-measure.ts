import { type Panel, stringOf } from '@signaldb/dashboards';
import type { Measure } from '../../../model/alerts/rule-summary.ts';

/** Grafana's units that a rule's summary can write. */
const units = new Map(
  Object.entries({
    percentunit: 'ratio',
    percent: 'percent',
    s: 'seconds',
    dtdurations: 'seconds',
    ms: 'milliseconds',
    µs: 'microseconds',
    ns: 'nanoseconds',
    bytes: 'bytes',
    decbytes: 'bytes',
    Bps: 'bytes/s',
    binBps: 'bytes/s',
    reqps: '/s',
    ops: '/s',
    celsius: 'celsius',
  }),
);

/** What the values of a panel's query are, if the panel shows them unchanged and has no other query. */
export function measureOfPanel(
  { queries, transformations, fieldConfig }: Pick<Panel, 'queries' | 'transformations' | 'fieldConfig'>,
  title: string,
): Measure {
  if (queries.length > 1 || transformations.length > 0) return {};
  const isOverridden = fieldConfig.overrides.some(({ properties }) => properties.some(({ id }) => id === 'unit'));
  return { title, unit: isOverridden ? undefined : units.get(stringOf(fieldConfig.defaults.unit)) };
}
