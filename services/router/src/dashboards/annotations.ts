// https://grafana.com/docs/grafana/latest/developers/http_api/annotations/
import { type DashboardAnnotation, type DashboardEntry, libraryLimits } from '@signaldb/protocol';
import { z } from 'zod';
import { count, flag, one } from '../http/params.ts';
import { builtInOf } from './built-in.ts';
import { bodyOf, type Call, checked, notFound, valuesOf } from './call.ts';
import { changedOwner, checkOwners } from './owners.ts';

const timeHint = 'expected Unix time in milliseconds';
/** Ten digits are what `date +%s` prints, and not a time in 1970. */
const timeField = z
  .number(timeHint)
  .min(0, timeHint)
  .max(1e13, timeHint)
  .transform((time) => Math.round(time >= 1e9 && time < 1e10 ? time * 1000 : time))
  .nullish();
const textField = z.string().max(libraryLimits.annotationTextChars);
const edited = z.object({
  time: timeField,
  timeEnd: timeField,
  text: textField.nullish(),
  tags: z.array(z.string().trim().max(libraryLimits.annotationTagChars)).max(libraryLimits.annotationTags).nullish(),
});
const created = edited.extend({
  text: textField.min(1, 'say what has happened'),
  dashboardUID: z.string().nullish(),
  // Grafana ignores the case of names.
  dashboardUid: z.string().nullish(),
  dashboardId: z.int().nullish(),
  panelId: z.int().min(0).nullish(),
});

/** The uid is empty if the request names no dashboard. */
async function namedDashboard(
  { store, tenant }: Call,
  uid?: string | null,
  id?: number | null,
): Promise<Pick<DashboardEntry, 'uid' | 'owner'>> {
  if (!uid && !id) return { uid: '' };
  const stored = (await store.list(tenant)).find((entry) => (uid ? entry.uid === uid : entry.id === id));
  return stored ?? builtInOf(uid ?? '') ?? notFound('Dashboard');
}

function put({ library, tenant }: Call, given: DashboardAnnotation): Promise<number> {
  const times = { fromMs: Math.min(given.fromMs, given.toMs), toMs: Math.max(given.fromMs, given.toMs) };
  const annotation = { ...given, ...times, tags: [...new Set(given.tags)].filter(Boolean) };
  return library.change({ tenant, change: { kind: 'put-annotation', annotation } });
}

async function add(call: Call, body: z.output<typeof created>): Promise<number> {
  const dashboard = await namedDashboard(call, body.dashboardUID ?? body.dashboardUid, body.dashboardId);
  checkOwners(call, 'the dashboard', [dashboard]);
  const fromMs = body.time || body.timeEnd || Date.now();
  return put(call, {
    ...{ id: 0, dashboardUid: dashboard.uid, panelId: body.panelId ?? 0, fromMs, toMs: body.timeEnd || fromMs },
    ...{
      text: body.text,
      tags: body.tags ?? [],
      createdBy: call.author,
      owner: changedOwner(call, undefined, dashboard),
    },
  });
}

const annotationJson = ({
  id,
  dashboardUid,
  panelId,
  fromMs,
  toMs,
  text,
  tags,
  createdBy,
  owner,
}: DashboardAnnotation) => ({
  id,
  dashboardUID: dashboardUid,
  panelId,
  time: fromMs,
  timeEnd: toMs,
  text,
  tags,
  login: createdBy,
  owner,
});

const namedAnnotation = async ({ library, tenant, params }: Call): Promise<DashboardAnnotation> =>
  (await library.annotations({ tenant, id: count(params, 'id'), limit: 1 }))[0] ?? notFound('Annotation');

/** Only `text` is required. The default time is the present. */
export const addAnnotation = async (call: Call) => ({
  message: 'Annotation added',
  id: await add(call, bodyOf(call, created)),
});

/** Takes an event of Graphite: `{what, data, when, tags}`. */
export async function addGraphiteAnnotation(call: Call) {
  const event = z.object({
    what: textField.min(1),
    data: textField.nullish(),
    when: timeField,
    tags: z.unknown().optional(),
  });
  const { what, data, when, tags } = bodyOf(call, event);
  const body = {
    text: data ? `${what}\n${data}` : what,
    time: when,
    tags: typeof tags === 'string' ? tags.split(' ') : tags,
  };
  return { message: 'Graphite annotation added', id: await add(call, checked(created, body)) };
}

/** The latest come first. Alerts make no annotations. */
export async function findAnnotations(call: Call) {
  const { library, tenant, query } = call;
  if (one(query, 'type') === 'alert' || count(query, 'alertId') > 0) return [];
  const dashboardUid = one(query, 'dashboardUID') ?? (await namedDashboard(call, '', count(query, 'dashboardId'))).uid;
  const found = await library.annotations({
    ...{ tenant, dashboardUid: dashboardUid || undefined, panelId: count(query, 'panelId') || undefined },
    ...{ fromMs: count(query, 'from'), toMs: count(query, 'to') || undefined, limit: count(query, 'limit') || 100 },
    ...{ tags: valuesOf(query, 'tags').filter(Boolean), matchesAnyTag: flag(query, 'matchAny') },
  });
  return found.map(annotationJson);
}

/** Finds an annotation by its id. */
export const getAnnotation = async (call: Call) => annotationJson(await namedAnnotation(call));

/** Changes the fields that the body has. */
export async function changeAnnotation(call: Call) {
  const { time, timeEnd, text, tags } = bodyOf(call, edited);
  const before = await namedAnnotation(call);
  checkOwners(call, 'the annotation', [before]);
  const owner = changedOwner(call, before);
  const fromMs = time || before.fromMs;
  const toMs = timeEnd || (before.toMs === before.fromMs ? fromMs : before.toMs);
  await put(call, { ...before, owner, fromMs, toMs, text: text || before.text, tags: tags ?? before.tags });
  return { message: call.reply.request.method === 'PUT' ? 'Annotation updated' : 'Annotation patched' };
}

/** Annotations have no bin. */
export async function removeAnnotation(call: Call) {
  const { library, tenant, params } = call;
  checkOwners(call, 'the annotation', [await namedAnnotation(call)]);
  await library.change({ tenant, change: { kind: 'remove-annotation', id: count(params, 'id') } });
  return { message: 'Annotation deleted' };
}
