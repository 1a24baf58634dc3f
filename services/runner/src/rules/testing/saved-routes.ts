// Teams, receivers and silences of the tenant `default`.
import type { Team } from '@signaldb/access';
import { memoryDocuments } from '@signaldb/cluster/testing/memory-documents';
import type { DocumentRecord } from '@signaldb/protocol';
import type { AlertMatcher } from '@signaldb/rules';
import type { Receiver } from '../receivers.ts';
import type { RulesHost } from '../rules-host.ts';

/** Each team has the namespace of its name. The team `abroad` may use only another tenant. */
export const teams: readonly Team[] = ['shop', 'bank', 'abroad'].map((name) => ({
  name,
  selectors: [`{namespace="${name}"}`],
  tenants: name === 'abroad' ? ['other'] : '*',
  isDeclared: true,
}));

export const matchersOf = (labels: object): AlertMatcher[] =>
  Object.entries(labels).map(([name, value]) => ({ name, value, isRegex: false, isEqual: true }));

/** Nothing listens at its URL. */
export function receiverDocument(labels: object, owner?: string, path = ''): DocumentRecord {
  const content = {
    version: 1,
    name: 'on-call',
    kind: 'webhook',
    url: `http://hook.invalid/${path}`,
    matchers: matchersOf(labels),
  };
  return { tenant: 'default', kind: 'receiver', id: 'receiver', owner, json: JSON.stringify(content) };
}

export function silenceDocument(id: string, labels: object, startMs: number, endMs: number): DocumentRecord {
  const times = { startsAt: new Date(startMs), endsAt: new Date(endMs) };
  const content = { version: 1, matchers: matchersOf(labels), ...times, createdBy: 'ada', comment: id };
  return { tenant: 'default', kind: 'silence', id, json: JSON.stringify(content) };
}

/** The parts of a runner that routes and silences use. */
export const hostWith = (documents: DocumentRecord[], receivers: readonly Receiver[] = [], now = Date.now): RulesHost =>
  ({
    host: { access: { teams: () => teams }, controlPlane: { documents: memoryDocuments(documents) } },
    receivers,
    clock: { now },
  }) as RulesHost;

/** A receiver without a socket. It has a response for some paths, and `sent` gets the bodies of its messages. */
export function scriptedReceiver(
  kind: Receiver['kind'],
  responses: Readonly<Record<string, unknown>> = {},
): Receiver & { sent: unknown[] } {
  const sent: unknown[] = [];
  return {
    kind,
    id: kind,
    host: kind,
    sent,
    send: async (body) => void sent.push(body),
    request({ method, path = '' }, read) {
      const json = responses[`${method} ${path.split('?')[0]}`];
      return read(Response.json(json ?? '', { status: json ? 200 : 503 }));
    },
  };
}
