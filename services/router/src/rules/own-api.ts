// SignalDB's own API of rules, for its commands and its console. It takes whole files, and all four languages.

import { GrpcError, Status } from '@signaldb/grpc';
import { callAction, evaluatesRules, previewRule } from '@signaldb/protocol';
import { entryOf, type GroupDefinition, parseDefinition, readRules } from '@signaldb/rules';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { one, reject } from '../http/params.ts';
import { noteChange } from '../http/record-requests.ts';
import { clientGone, queryOf, singleTenant } from '../http/request.ts';
import { sendText } from '../http/responses.ts';
import { checkSql, groupInBody, groupsOf, namesIn, type RulesApiOptions, readBody } from './call.ts';

const editableSources = ['prometheus', 'loki', 'signaldb'];
const previewMsMax = 120_000;
/** Every account may ask for previews, and their queries and templates are parsed without a pause. */
const previewLimits = { rulesMax: 1, limits: { bytes: 256 << 10, characters: 256 << 10, values: 2000 } };

/** A group that Mimir or Loki could have is stored for its API, so that Grafana can edit it. */
function sourceOf({ written, languages }: GroupDefinition): string {
  if ([written, ...written.rules].some(({ language }) => language)) return 'signaldb';
  if (languages.every((language) => language === 'promql')) return 'prometheus';
  return languages.every((language) => language === 'logql') ? 'loki' : 'signaldb';
}

const everywhere = (namespace: string, name?: string) => editableSources.map((source) => ({ source, namespace, name }));

export async function list(request: FastifyRequest, _: FastifyReply, options: RulesApiOptions) {
  const groups = (await groupsOf(request, options)).map(({ namespace, name, source, definition }) => {
    const { written, languages } = parseDefinition(definition);
    return { namespace, name, source, isEditable: editableSources.includes(source), group: written, languages };
  });
  return { groups };
}

/** Replaces the namespaces of a file with its groups. */
export async function load(request: FastifyRequest, _: FastifyReply, options: RulesApiOptions) {
  const tenant = singleTenant(request);
  const put = [];
  const groups = readBody(request, (text) => readRules(text));
  for (const { definition, line, namespace = one(queryOf(request), 'namespace'), tenant: named = tenant } of groups) {
    if (named !== tenant)
      reject(`line ${line}: the group names the tenant ${JSON.stringify(named)}, but the request is for "${tenant}"`);
    put.push(entryOf(sourceOf(definition), namespace || reject('the parameter "namespace" is missing'), definition));
  }
  if (put.length === 0) reject('the file has no groups. To remove rules, delete their namespace');
  await checkSql(
    groups.map(({ definition }) => definition),
    tenant,
    options,
  );
  const namespaces = [...new Set(put.map(({ namespace }) => namespace))];
  const removed = await options.controlPlane.rules.change({
    tenant,
    remove: namespaces.flatMap((name) => everywhere(name)),
    put,
  });
  return { namespaces, removed };
}

/** Adds or replaces one group. */
export async function store(request: FastifyRequest, _: FastifyReply, options: RulesApiOptions) {
  const [tenant, definition] = [singleTenant(request), groupInBody(request)];
  const entry = entryOf(sourceOf(definition), namesIn(request).namespace!, definition);
  noteChange(request, { target: `${namesIn(request).namespace}/${definition.written.name}` });
  await checkSql([definition], tenant, options);
  await options.controlPlane.rules.change({ tenant, remove: everywhere(entry.namespace, entry.name), put: [entry] });
  return { namespace: entry.namespace, name: entry.name };
}

export async function remove(request: FastifyRequest, reply: FastifyReply, options: RulesApiOptions) {
  const { namespace = '', group } = namesIn(request);
  const change = { tenant: singleTenant(request), remove: everywhere(namespace, group), put: [] };
  const removed = await options.controlPlane.rules.change(change);
  if (removed > 0) return { removed };
  const other = (await groupsOf(request, options)).find(
    (found) => found.namespace === namespace && found.name === (group ?? found.name),
  );
  if (other)
    reject(`these rules come from ${other.source === 'file' ? 'rules.files' : other.source}; remove them there`);
  return sendText(reply, 404, group === undefined ? 'there is no such namespace' : 'there is no such group');
}

/** Says when the only rule of a group would have fired between `start` and `end`. */
export async function preview(request: FastifyRequest, reply: FastifyReply, { cluster }: RulesApiOptions) {
  const [tenant, definition] = [singleTenant(request), groupInBody(request, previewLimits)];
  const { rules } = definition.written;
  if (rules.length !== 1 || !rules[0]!.alert) reject('a preview needs a group with exactly one rule, an alerting one');
  const timeMs = (name: string, otherwise: number) => {
    const text = one(queryOf(request), name);
    const ms = !text ? otherwise : /^[\d.]+$/.test(text) ? Math.round(Number(text) * 1000) : Date.parse(text);
    return ms >= 0 && ms < 4e12 ? ms : reject(`"${name}" must be a Unix time in seconds, or an RFC 3339 time`);
  };
  const endMs = timeMs('end', Date.now());
  const startMs = timeMs('start', Math.max(0, endMs - 3_600_000));
  if (startMs > endMs) reject('"start" must not be after "end"');
  const runner = cluster.membership.services('runner').find(evaluatesRules);
  if (!runner) throw new GrpcError(Status.UNAVAILABLE, 'no runner is available; see the setting runner.enabled');
  const asked = { tenant, definition: JSON.stringify(definition), startMs, endMs };
  const limits = { signal: clientGone(reply), timeoutMs: previewMsMax };
  return (await callAction(cluster.clients.get(runner.location), previewRule, asked, limits))[0];
}
