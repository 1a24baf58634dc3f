import { isObject, type Json, numberOf, objectOf, objectsOf, stringOf, stringsOf } from '../json.ts';
import type { Dashboard, Panel } from '../model.ts';
import { panelLacks } from '../support.ts';
import { readSchema1 } from './schema-1.ts';
import { readSchema2 } from './schema-2.ts';
import { panelSource } from './sources.ts';
import { readTimeSettings } from './time-settings.ts';

const isDashboard = (json: unknown): json is Json =>
  isObject(json) && ['panels', 'rows', 'elements', 'title'].some((key) => key in json);

/**
 * Reads a dashboard of schema 1 or 2, bare or within `dashboard` or `spec`. It doesn't change the JSON. Members of the
 * wrong type count as missing. Throws a `RangeError` if the JSON is no dashboard.
 */
export function readDashboard(document: unknown): Dashboard {
  const outer = objectOf(document);
  const wrapper = ['spec', 'dashboard'].find((key) => isDashboard(outer[key]));
  const json = wrapper ? outer[wrapper] : document;
  if (!isDashboard(json))
    throw new RangeError('this is not a Grafana dashboard: expected an object with "title", "panels" or "elements"');
  const path = wrapper ? [wrapper] : [];
  const parts = isObject(json.elements) ? readSchema2(json, path) : readSchema1(json, path);
  for (const panel of parts.panels) reuseQueries(panel, parts.panels);
  return {
    ...parts,
    path,
    uid: parts.uid || stringOf(objectOf(outer.metadata).name),
    title: stringOf(json.title),
    description: stringOf(json.description),
    tags: stringsOf(json.tags),
    links: objectsOf(json.links),
    timeSettings: readTimeSettings(json),
    from: parts.from || 'now-6h',
    to: parts.to || 'now',
    variables: parts.variables.filter(({ name }) => name),
    annotations: parts.annotations.filter(({ query, stored }) => stored || (query.language && query.text)),
  };
}

/** A panel that shows the results of another one gets its queries, with their steps and range. */
function reuseQueries(panel: Panel, panels: readonly Panel[]): void {
  const target = panel.queries.find(({ source }) => source === panelSource)?.target;
  const other = target && panels.find(({ id }) => id === numberOf(target.panelId));
  if (!other) return;
  const earlier = target.withTransforms ? other.transformations.slice(0, 100) : [];
  const { queries, interval, maxDataPoints, timeFrom, timeShift } = other;
  Object.assign(panel, { queries, interval, maxDataPoints, timeFrom, timeShift });
  Object.assign(panel, { transformations: [...earlier, ...panel.transformations] });
  Object.assign(panel, { lacks: panelLacks(panel) });
}
