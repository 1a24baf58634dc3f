// The deliveries of alerts, and silences: docs/process/rules.md. Runners talk to the Alertmanagers.

import { defaultTenant, isOperator } from '@signaldb/access';
import { GrpcError, Status } from '@signaldb/grpc';
import {
  alertDeliveries,
  callAction,
  evaluatesRules,
  type ListPart,
  manageSilences,
  type SilenceRequest,
} from '@signaldb/protocol';
import { parseDurationMs } from '@signaldb/query-kit/time';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { z } from 'zod';
import { reject } from '../http/params.ts';
import { accountOf, clientGone, singleTenant } from '../http/request.ts';
import type { RulesApiOptions } from './call.ts';
import { alertTestOf, hiddenError } from './permitted-alerts.ts';

const runnerMsMax = 45_000;
const silenceBytesMax = 16 << 10;
const durationMsMax = 10 * 365 * 86_400_000;

const time = z.iso.datetime({ offset: true, error: 'expected a time such as 2026-01-31T12:00:00Z' });
/** It is strict, because Alertmanager would take an `id` as the silence to replace. */
const newSilence = z.strictObject({
  matchers: z
    .array(
      z.strictObject({
        name: z.string().min(1),
        value: z.string(),
        isRegex: z.boolean().default(false),
        isEqual: z.boolean().default(true),
      }),
    )
    .min(1, 'expected at least one matcher'),
  startsAt: time.optional(),
  endsAt: time.optional(),
  duration: z.string().optional(),
  comment: z.string().default(''),
});

const joined = (parts: readonly ListPart[]) => ({
  items: parts.flatMap(({ items }) => items),
  warnings: [...new Set(parts.flatMap(({ warnings }) => warnings))],
});

const runnersOf = ({ cluster }: RulesApiOptions) => cluster.membership.services('runner').filter(evaluatesRules);

/** Any runner will do. If one has created a silence but its response is lost, the next one adds only a copy. */
async function askRunner(asked: SilenceRequest, reply: FastifyReply, options: RulesApiOptions) {
  const limits = { signal: clientGone(reply), timeoutMs: runnerMsMax };
  let failure = new GrpcError(Status.UNAVAILABLE, 'no runner is available; see the setting runner.enabled');
  for (const { location } of runnersOf(options).slice(0, 2)) {
    try {
      return joined(await callAction(options.cluster.clients.get(location), manageSilences, asked, limits));
    } catch (error) {
      const { code } = error as GrpcError;
      if (code === Status.UNAVAILABLE) failure = error as GrpcError;
      else if (code !== Status.UNIMPLEMENTED) throw error;
      else failure = new GrpcError(Status.UNAVAILABLE, 'the runner has an earlier version; upgrade it');
    }
  }
  throw failure;
}

/** A silence without a tenant concerns all of them, so only operators see it. */
function scopeOf(request: FastifyRequest) {
  const tenant = singleTenant(request);
  return { tenant, withShared: tenant === defaultTenant && isOperator(accountOf(request)) };
}

function silenceInBody({ body = '' }: FastifyRequest): z.output<typeof newSilence> {
  if ((body as Buffer).length > silenceBytesMax) reject(`a silence may have at most ${silenceBytesMax} bytes`);
  let json: unknown;
  try {
    json = JSON.parse(String(body));
  } catch {
    reject('the body must be JSON, such as {"matchers": [{"name": "job", "value": "shop"}], "duration": "2h"}');
  }
  const { data, error } = newSilence.safeParse(json);
  return data ?? reject(`invalid silence: ${[...error.issues[0]!.path, error.issues[0]!.message].join(': ')}`);
}

export async function create(request: FastifyRequest, reply: FastifyReply, options: RulesApiOptions) {
  const { matchers, startsAt, endsAt, duration, comment } = silenceInBody(request);
  const equalities = matchers.filter(({ isEqual, isRegex }) => isEqual && !isRegex);
  for (const [name, same] of Map.groupBy(equalities, ({ name }) => name))
    if (same.some(({ value }) => value !== same[0]!.value))
      reject(`no alert has two values of ${JSON.stringify(name)}; for either of them, use a regular expression: a|b`);
  if ((endsAt === undefined) === (duration === undefined)) reject('a silence needs either "endsAt" or "duration"');
  const startsAtMs = startsAt && Date.parse(startsAt) > Date.now() ? Date.parse(startsAt) : undefined;
  const fromMs = startsAtMs ?? Date.now();
  const lengthMs = endsAt
    ? Date.parse(endsAt) - fromMs
    : (parseDurationMs(duration!) ?? reject('the duration must be such as 30m, 2h or 1d12h'));
  if (!(lengthMs > 0 && lengthMs <= durationMsMax))
    reject('a silence must end in the future, after its start, and within 10 years');
  const silence = { matchers, startsAtMs, endsAtMs: fromMs + lengthMs, comment, createdBy: accountOf(request).name };
  const { items, warnings } = await askRunner({ kind: 'create', ...scopeOf(request), ...silence }, reply, options);
  return { id: items[0], warnings };
}

export async function list(request: FastifyRequest, reply: FastifyReply, options: RulesApiOptions) {
  const { items, warnings } = await askRunner({ kind: 'list', ...scopeOf(request) }, reply, options);
  const isPermitted = alertTestOf(request) ?? (() => true);
  const silences = (items as z.output<typeof newSilence>[]).filter(({ matchers }) => {
    const equalities = matchers.filter(({ isEqual, isRegex }) => isEqual && !isRegex);
    return isPermitted(Object.fromEntries(equalities.map(({ name, value }) => [name, value])));
  });
  return { silences, isConfigured: runnersOf(options).some(({ metadata }) => metadata.alertmanagers), warnings };
}

export async function end(request: FastifyRequest, reply: FastifyReply, options: RulesApiOptions) {
  const { id } = request.params as { id: string };
  const { warnings } = await askRunner({ kind: 'end', ...scopeOf(request), id }, reply, options);
  return { id, warnings };
}

/** Each runner reports the alerts of its own groups. */
export async function deliveries(request: FastifyRequest, reply: FastifyReply, options: RulesApiOptions) {
  const asked = { tenant: singleTenant(request) };
  const limits = { signal: clientGone(reply), timeoutMs: runnerMsMax };
  const lost = [{ items: [], warnings: ['a runner is unavailable, so the delivery of its alerts is unknown'] }];
  const reports = runnersOf(options).map(({ location }) =>
    callAction(options.cluster.clients.get(location), alertDeliveries, asked, limits).catch(() => lost),
  );
  const { items, warnings } = joined(reports.length > 0 ? (await Promise.all(reports)).flat() : lost);
  const isPermitted = alertTestOf(request);
  if (!isPermitted) return { alerts: items, warnings };
  const alerts = (items as { labels: Record<string, string>; receivers: { error?: string }[] }[])
    .filter(({ labels }) => isPermitted(labels))
    .map((alert) => ({
      ...alert,
      receivers: alert.receivers.map((one) => ({ ...one, error: one.error && hiddenError })),
    }));
  return { alerts, warnings };
}
