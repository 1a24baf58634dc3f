import { afterAll, expect, it } from '@jest/globals';
import { openAccess } from '@signaldb/access';
import { GrpcError, Status } from '@signaldb/grpc';
import { type Ticket, ticketMessage } from '@signaldb/protocol';
import { routerConfig } from '../config.ts';
import { createHttpServer } from '../http/http-server.ts';
import { sendInnerRequest } from '../http/inner-requests.ts';
import { accountNamed } from '../testing/team-accounts.ts';
import { testKey } from '../testing/test-routers.ts';
import { addUsageApi } from './http-api.ts';

const tickets: Ticket[] = [];
function doGet(body: Uint8Array): never {
  tickets.push(ticketMessage.parse(body));
  throw new GrpcError(Status.NOT_FOUND, 'only the first ticket matters');
}
const querier = { doGet };
const options = { config: routerConfig.parse({}), source: { queriers: () => [querier] } };
const app = createHttpServer({ access: openAccess(testKey()), requests: { answered() {}, failed() {} }, onError() {} });
addUsageApi(app, options as unknown as Parameters<typeof addUsageApi>[1]);
afterAll(() => app.close());

it.each([
  ['editor', '', undefined],
  ['editor', '?selector={a="b"}', ['{a="b"}']],
  ['editor', '?selector={', 400],
  ['shop', '', ['{namespace="shop"}', '{signaldb_team="shop"}']],
  ['shop', '?selector={namespace="bank"}', 403],
])('the report for %s%s has the selectors or the status %j', async (name, query, expected) => {
  const caller = { account: accountNamed(name), signal: new AbortController().signal };
  const { status, body } = await sendInnerRequest(app, caller, { method: 'GET', url: `/api/usage${query}` });
  body.resume();
  const [ticket] = tickets.splice(0);
  expect(ticket ? ticket.restrictions?.[0]?.selectors : status).toEqual(expected);
});
