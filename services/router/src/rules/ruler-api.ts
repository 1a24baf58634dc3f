// The ruler APIs of Mimir and Loki, which Grafana's editor, mimirtool, lokitool and Alloy use.
// https://grafana.com/docs/mimir/latest/references/http-api/#ruler

import { selectorsOf } from '@signaldb/access';
import { parseDefinition } from '@signaldb/rules';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { stringify } from 'yaml';
import { tables } from '../flight/querier-sql.ts';
import { reject } from '../http/params.ts';
import { noteChange } from '../http/record-requests.ts';
import { accountOf, clientGone, singleTenant } from '../http/request.ts';
import { sendText } from '../http/responses.ts';
import { checkSql, groupInBody, groupsOf, namesIn, type RulesApiOptions } from './call.ts';
import { changeGroups } from './change-groups.ts';

interface RulerOptions extends RulesApiOptions {
  /** Each API shows only the groups that were stored for it. */
  readonly groupSource: 'prometheus' | 'loki';
}

/** Grafana recognises a ruler by these texts. */
const noGroup = 'group does not exist';
const noGroups = 'no rule groups found';

const accepted = (reply: FastifyReply) =>
  reply.code(202).send({ status: 'success', data: null, errorType: '', error: '' });

/** Go's clients read YAML 1.1, where `on` and `no` need quotes. */
const sendYaml = (reply: FastifyReply, value: unknown) =>
  reply.type('application/yaml').send(stringify(value, { version: '1.1', lineWidth: 0, aliasDuplicateObjects: false }));

export async function read(request: FastifyRequest, reply: FastifyReply, options: RulerOptions) {
  const { namespace, group } = namesIn(request);
  const found = (await groupsOf(request, options)).filter(
    (one) =>
      one.source === options.groupSource &&
      one.namespace === (namespace || one.namespace) &&
      one.name === (group || one.name),
  );
  const written = ({ definition }: { definition: string }) => parseDefinition(definition).written;
  if (group) return found[0] ? sendYaml(reply, written(found[0])) : sendText(reply, 404, noGroup);
  if (found.length === 0 && options.groupSource === 'loki') return sendText(reply, 404, noGroups);
  const byNamespace = Map.groupBy(found, (one) => one.namespace);
  return sendYaml(reply, Object.fromEntries(Array.from(byNamespace, ([name, groups]) => [name, groups.map(written)])));
}

/**
 * The tools of a Loki without authentication need the tenant `fake`, while its agents send none. Their data is then in
 * the tenant `default`, and the rules would be healthy without ever seeing it.
 */
async function checkFakeTenant(request: FastifyRequest, reply: FastifyReply, options: RulerOptions): Promise<void> {
  if (selectorsOf(accountOf(request), 'fake') || (await groupsOf(request, options)).length > 0) return;
  const found = await tables(options.source, 'fake', clientGone(reply)).catch(() => undefined);
  if (found?.every(({ rows }) => rows <= 0))
    reject(
      'the tenant "fake" has no data, so its rules would never fire. Data without a tenant is in "default": use --id=default. If your agents send "fake", load the rules after their first data',
    );
}

export async function store(request: FastifyRequest, reply: FastifyReply, options: RulerOptions) {
  const { groupSource } = options;
  const tenant = singleTenant(request);
  const definition = groupInBody(request, { preferred: groupSource === 'loki' ? 'logql' : 'promql' });
  if (tenant === 'fake') await checkFakeTenant(request, reply, options);
  noteChange(request, { target: `${namesIn(request).namespace}/${definition.written.name}` });
  await checkSql([definition], request, options);
  await changeGroups(request, options, {
    put: [{ source: groupSource, namespace: namesIn(request).namespace!, definition }],
  });
  return accepted(reply);
}

export async function remove(request: FastifyRequest, reply: FastifyReply, options: RulerOptions) {
  const { namespace = '', group: name } = namesIn(request);
  const change = { remove: [{ source: options.groupSource, namespace, name }] };
  if ((await changeGroups(request, options, change)) > 0) return accepted(reply);
  return sendText(reply, 404, name === undefined ? 'group namespace does not exist' : noGroup);
}
