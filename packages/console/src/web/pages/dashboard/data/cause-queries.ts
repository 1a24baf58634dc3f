import { FieldType } from '@grafana/data';
import type { Request } from '@signaldb/dashboards';
import { fixedLabels, type Subject, subjectQueries } from '../../../model/alerts/subjects.ts';
import type { Labels } from '../../../model/series.ts';
import type { Place } from './field-scope.ts';

function labelsAt({ frame, field, rowIndex }: Place, requests: readonly Request[]): Labels {
  const own = requests.filter(({ query }) => query.refId === frame.refId);
  const strings = rowIndex === undefined ? [] : frame.fields.filter(({ type }) => type === FieldType.string);
  return {
    // A joined table belongs to all queries.
    ...fixedLabels((own.length > 0 ? own : requests).map(({ text }) => text).join('\n')),
    ...Object.fromEntries(strings.map(({ name, values }) => [name, values[rowIndex!]]).filter(([, value]) => value)),
    ...field.labels,
  };
}

/** The queries for the pod and the service of a series or a row. */
export const causeQueries = (place: Place, requests: readonly Request[]): Subject[] =>
  subjectQueries(labelsAt(place, requests));
