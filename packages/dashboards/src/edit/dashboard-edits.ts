// The settings of a whole dashboard.
import type { Json } from '../json.ts';
import type { Annotation, Dashboard } from '../model.ts';
import { readDashboard } from '../read/dashboard.ts';
import { withAppended, withMembers, withValue } from './update.ts';

/** Sets members that both schemas have. */
export const withDetails = (json: Json, details: Partial<Pick<Dashboard, 'title' | 'description' | 'tags'>>): Json =>
  withMembers(json, readDashboard(json).path, details);

/** Sets the range and the refresh with which a dashboard opens. */
export function withDefaultTimes(json: Json, times: Partial<Pick<Dashboard, 'from' | 'to' | 'refresh'>>): Json {
  const { schema, path, from, to, refresh } = { ...readDashboard(json), ...times };
  if (schema === 2) return withMembers(json, [...path, 'timeSettings'], { from, to, autoRefresh: refresh });
  return withMembers(json, path, { time: { from, to }, refresh });
}

/** Marks the stored annotations that have these tags, in place of those of `annotation`. Without tags, it is removed. */
export function withMarkedTags(json: Json, tags: readonly string[], annotation?: Annotation): Json {
  const { schema, path } = readDashboard(json);
  const target = {
    type: 'tags',
    tags,
    matchAny: annotation?.stored?.matchesAny ?? false,
    limit: annotation?.stored?.limit ?? 100,
  };
  if (tags.length === 0) return annotation ? withValue(json, annotation.query.path, undefined) : json;
  const name = annotation && !annotation.name.startsWith('Markers: ') ? annotation.name : `Markers: ${tags.join(', ')}`;
  const query = { kind: 'DataQuery', group: 'grafana', version: 'v0', spec: target };
  const members =
    schema === 1 ? { name, datasource: { type: 'grafana', uid: '-- Grafana --' }, target } : { name, query };
  if (annotation) return withMembers(json, [...annotation.query.path, ...(schema === 2 ? ['spec'] : [])], members);
  const spec = { ...members, enable: true, hide: false, iconColor: 'purple' };
  if (schema === 1) return withAppended(json, [...path, 'annotations', 'list'], spec);
  return withAppended(json, [...path, 'annotations'], { kind: 'AnnotationQuery', spec });
}

/** An empty dashboard that marks deployments. */
export const newDashboard = (title: string): Json =>
  withMarkedTags(
    { title, schemaVersion: 39, editable: true, graphTooltip: 1, time: { from: 'now-1h', to: 'now' }, panels: [] },
    ['deploy'],
  );
