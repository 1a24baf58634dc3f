import { FieldType } from '@grafana/data';
import { objectOf, stringsOf } from '@signaldb/dashboards';
import type { Labels } from '../../../model/series.ts';
import { isTime } from '../data/frames.ts';
import type { PanelData } from './panel-data.ts';

/** Neighbouring lines count as repetitions if they are the same without these parts. */
const ignoredParts = new Map([
  ['exact', /\d{4}-\d\d-\d\dT[\d:.,]+(Z|[+-][\d:]+)/g],
  ['numbers', /\d/g],
  ['signature', /\w/g],
]);

/** The lines of a `logs` panel, in its order. `count` includes the repetitions that are left out. */
export function logRows({ frames, panel }: PanelData) {
  const { sortOrder, dedupStrategy } = panel.options;
  const displayed = stringsOf(panel.options.displayedFields);
  const all = frames.flatMap((frame) => {
    const { fields } = frame;
    const field =
      fields.find(({ name }) => name === 'Line' || name === 'body') ??
      fields.find(({ type }) => type === FieldType.string);
    const [times, labels] = [fields.find(isTime), fields.find(({ name }) => name === 'labels')];
    return (field?.values ?? []).map((text, rowIndex) => {
      const own = objectOf(labels?.values[rowIndex]) as Labels;
      const place = { frame, field: { ...field!, labels: own }, rowIndex };
      const parts = displayed.flatMap((name) =>
        name === '___LOG_LINE_BODY___' ? text : own[name] ? `${name}=${own[name]}` : [],
      );
      return {
        text: parts.join(' ') || String(text),
        timeMs: times?.values[rowIndex] ?? 0,
        labels: own,
        place,
        count: 1,
      };
    });
  });
  all.sort((a, b) => b.timeMs - a.timeMs);
  if (sortOrder === 'Ascending') all.reverse();
  const ignored = ignoredParts.get(dedupStrategy);
  const kept: typeof all = [];
  for (const row of all) {
    const last = kept.at(-1);
    if (ignored && last?.text.replace(ignored, '') === row.text.replace(ignored, '')) last.count++;
    else kept.push(row);
  }
  return kept;
}
