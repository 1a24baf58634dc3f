import { expect, it } from '@jest/globals';
import { GrpcError, Metadata, Status } from '@signaldb/grpc';
import { busyHeader, type Ticket } from '@signaldb/protocol';
import { type Querier, runTicket, sourceFor } from './querier-pool.ts';

const ended = (headers = {}) => new GrpcError(Status.UNAVAILABLE, 'the SQL process has ended', new Metadata(headers));
const byAnother = ended({ [busyHeader]: 'true' });

it.each([
  ['repeats a query that another one has ended', [byAnother], 'succeeds', 2],
  ['repeats it only once', [byAnother, byAnother], 'fails', 2],
  ['does not repeat a query that may be the cause', [ended()], 'fails', 1],
])('with one querier, %s', async (_, errors, outcome, attempts) => {
  let calls = 0;
  async function* doGet() {
    if (++calls <= errors.length) throw errors[calls - 1];
    yield {};
  }
  const source = { queriers: () => [{ location: 'grpc://querier', doGet } as unknown as Querier] };
  const ticket = { kind: 'sql', tenant: 'default', sql: 'SELECT 1' } as Ticket;
  const result = await runTicket(source, ticket, {})
    .next()
    .then(
      () => 'succeeds',
      () => 'fails',
    );
  expect([result, calls]).toEqual([outcome, attempts]);
});

it('sends selectors in a kind of ticket that a querier can’t take for an unrestricted one', async () => {
  async function* doGet(bytes: Uint8Array) {
    if (JSON.parse(String(bytes)).kind !== 'sql')
      throw new GrpcError(Status.INVALID_ARGUMENT, 'invalid ticket: kind: must be one of sql');
    yield {};
  }
  const source = { queriers: () => [{ location: 'grpc://querier', doGet } as unknown as Querier] };
  const bindings = [{ role: 'reader', tenants: ['shared'], selectors: ['{a="b"}'] }] as const;
  const restricted = sourceFor(source, { name: 'team', tenants: '*', write: false, bindings });
  const run = (tenant: string) => runTicket(restricted, { kind: 'sql', tenant, sql: 'SELECT 1' }, {}).next();
  await expect(run('shared')).rejects.toThrow('invalid ticket');
  expect(await run('own')).toEqual({ done: false, value: {} });
});
