import assert from 'node:assert/strict';
import { generateKeyPairSync, randomUUID, sign } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { type ClusterPorts, startCluster } from '../../system/cluster.ts';
import { sendPods as sendSignals } from '../../system/teams/pods.ts';
import { until } from '../../system/until.ts';
import { startBrowser, Tab } from '../console/browser.ts';
import { installKeycloak, type Keycloak, startKeycloak, tokensOf } from '../oidc/keycloak.ts';
import { listen } from '../oidc/provider.ts';
import { goesOnCall, startTeamRoutes, type TeamRoutes } from '../oidc/team-alerts.ts';
import {
  clusterSender,
  declaredTeams,
  seesOwnNamespaces,
  sendPods,
  teamMappings,
  teams,
} from '../oidc/team-dashboards.ts';
import { sendLine } from '../oidc/token-checks.ts';
import { alertmanagerProgram } from '../peers.ts';
import type { SuiteContext } from '../suite.ts';

/** Users sign in at a real Keycloak in Chromium. Its refresh tokens are single-use, and its groups are paths. */
export const name = 'keycloak';

const [secret, password] = ['the-secret-of-the-client', 'the-password'];
const mappings = [
  { claims: { groups: '/shop-developers' }, tenants: ['shop'], write: true },
  { claims: { groups: '/shop-developers' }, tenants: ['billing'] },
  { claims: { email: 'lead@example.org' }, tenants: ['shop'] },
  { claims: { azp: 'collector' }, tenants: ['shop'], write: true },
  ...teamMappings,
];

function realmOf(consoleUrl: string, logoutUrl: string): object {
  const mapper = (protocolMapper: string, config: object) => ({
    name: protocolMapper,
    protocol: 'openid-connect',
    protocolMapper,
    config: { 'access.token.claim': 'true', ...config },
  });
  const groups = mapper('oidc-group-membership-mapper', { 'claim.name': 'groups', 'full.path': 'true' });
  const audience = mapper('oidc-audience-mapper', { 'included.client.audience': 'signaldb' });
  const user = (username: string, email: string, group: string) => ({
    ...{ id: username, username, email, firstName: username, lastName: username, enabled: true, groups: [group] },
    credentials: [{ type: 'password', value: password }],
  });
  const attributes = { 'backchannel.logout.url': logoutUrl };
  return {
    ...{ realm: 'company', enabled: true, revokeRefreshToken: true, eventsEnabled: true },
    groups: [{ name: 'shop-developers' }, { name: 'guests' }, ...teams.map((name) => ({ name }))],
    users: [
      user('ada', 'ada@example.org', '/shop-developers'),
      user('eve', 'lead@example.org', '/guests'),
      ...teams.map((team) => user(team, `${team}@example.org`, `/${team}`)),
    ],
    clients: [
      { clientId: 'signaldb', secret, redirectUris: [consoleUrl], protocolMappers: [groups], attributes },
      { clientId: 'collector', secret, serviceAccountsEnabled: true, protocolMappers: [audience] },
    ],
  };
}

interface Scene {
  readonly keycloak: Keycloak;
  readonly ports: ClusterPorts;
  readonly tab: Tab;
  readonly routes: TeamRoutes;
  /** What Keycloak has sent to the client's back-channel logout URL. */
  readonly logoutTokens: readonly string[];
}

export async function run(context: SuiteContext): Promise<void> {
  await using keycloak = await startKeycloak(await installKeycloak(context));
  await using browser = await startBrowser();
  const logoutTokens: string[] = [];
  await using receiver = createServer(async (request, response) => {
    logoutTokens.push(new URLSearchParams(await text(request)).get('logout_token')!);
    response.setHeader('connection', 'close').end();
  });
  const logoutUrl = await listen(receiver);
  const dir = await mkdtemp(join(tmpdir(), 'signaldb-keycloak-'));
  const oidc = { issuer: keycloak.issuerOf('company'), clientId: 'signaldb', clientSecret: secret, mappings };
  const routes = await startTeamRoutes(await alertmanagerProgram(context), dir);
  const auth = { oidc, teams: declaredTeams, tokens: [clusterSender] };
  const flags = { signaldb: [`--rules-alertmanagers=${routes.url}`] };
  const cluster = await startCluster({ dir, processes: 'one', ports: 'free', isPatient: true, auth, flags });
  try {
    const { ports } = cluster;
    const origin = `http://127.0.0.1:${ports.routerHttp}`;
    await keycloak.ready;
    await keycloak.admin('POST', '', realmOf(`${origin}/`, logoutUrl));
    await cluster.ready(180_000);
    const tab = await Tab.open(browser, origin);
    for (const step of [
      acceptsOnlyBearerTokens,
      signsIn,
      renewsInThreeTabs,
      signsOutAfterAFailure,
      rejectsAGuest,
      keepsTeamsApart,
    ]) {
      await step({ keycloak, ports, tab, routes, logoutTokens }).catch(async (error) => {
        await tab.screenshot(`failed-${step.name}`);
        throw error;
      });
      context.log(`${step.name} passed`);
    }
  } finally {
    await cluster.stop();
    await routes.close();
    await rm(dir, { recursive: true, force: true });
  }
}

const tokenOf = (tab: Tab) => tab.page.evaluate<string | null>('localStorage.getItem("signaldb.token")');

/** Makes the renewal due in all tabs. Without an action of the user, they begin it within two seconds. */
const expire = (tab: Tab) =>
  tab.page.evaluate(`localStorage.setItem('signaldb.oidc.renewal',
    JSON.stringify({ ...JSON.parse(localStorage.getItem('signaldb.oidc.renewal')), dueMs: Date.now() + 300 }))`);

/** Fails if Keycloak doesn't ask for the password. */
async function signInAs(tab: Tab, user: string): Promise<void> {
  await tab.click('button', 'Continue with single sign-on');
  await tab.page.locator('#password').fill(password);
  if (await tab.page.locator('#username').isVisible()) await tab.page.locator('#username').fill(user);
  await tab.click('button', 'Sign In');
}

/** https://www.rfc-editor.org/rfc/rfc9449#section-4.2 */
function dpopProof(url: string): string {
  const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const header = { typ: 'dpop+jwt', alg: 'RS256', jwk: publicKey.export({ format: 'jwk' }) };
  const claims = { jti: randomUUID(), htm: 'POST', htu: url, iat: Math.floor(Date.now() / 1000) };
  const signed = [header, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  return `${signed}.${sign('sha256', Buffer.from(signed), privateKey).toString('base64url')}`;
}

async function acceptsOnlyBearerTokens({ keycloak, ports }: Scene): Promise<void> {
  const issuer = keycloak.issuerOf('company');
  const grant = { grant_type: 'client_credentials', client_id: 'collector', client_secret: secret };
  const { access_token: bearer } = await tokensOf(issuer, grant);
  await until(async () => (await sendLine(ports, bearer, 'shop')) === 200, 'the keys are loaded', 120_000);
  const bound = await tokensOf(issuer, grant, { dpop: dpopProof(`${issuer}/protocol/openid-connect/token`) });
  assert.equal(await sendLine(ports, bound.access_token, 'shop'), 401);
}

async function signsIn({ ports, tab }: Scene): Promise<void> {
  await tab.visit('logs', { tenant: 'shop', q: '{service_name="app"}' });
  await signInAs(tab, 'ada');
  await tab.sees('a line of shop');
  const headers = {
    authorization: `Bearer ${await tokenOf(tab)}`,
    'x-scope-orgid': 'billing',
    'content-type': 'application/json',
  };
  const response = await fetch(`http://127.0.0.1:${ports.otlpHttp}/v1/logs`, { method: 'POST', headers, body: '{}' });
  assert.match(await response.text(), /can only read the tenant .{1,2}billing/);
}

async function renewsInThreeTabs({ keycloak, tab }: Scene): Promise<void> {
  const context = tab.page.context();
  const others = [await context.newPage(), await context.newPage()];
  for (const page of others) await page.goto(tab.page.url());
  for (const page of others) await page.getByText('a line of shop').first().waitFor();
  // With several routers, only the browser can prevent a second use.
  const sent: string[] = [];
  context.on('request', (request) => request.url().endsWith('/oidc/refresh') && sent.push(request.postData()!));
  for (let round = 0; round < 5; round++) {
    const before = await tokenOf(tab);
    await expire(tab);
    // Each tab sends a request at the same moment.
    const query = `setTimeout(() => { document.querySelector('main form')?.requestSubmit() }, 400)`;
    await Promise.all([tab.page, ...others].map((page) => page.evaluate(query)));
    await until(async () => (await tokenOf(tab)) !== before, 'the token is renewed', 120_000);
    assert.ok(await tokenOf(tab), 'the session has ended');
  }
  assert.equal(new Set(sent).size, sent.length, 'a refresh token was sent twice');
  assert.deepEqual(await keycloak.admin('GET', '/company/events?type=REFRESH_TOKEN_ERROR'), []);
  for (const page of others) await page.close();
}

/** The renewal fails while the login at Keycloak stays, as after the reuse of a refresh token. */
async function signsOutAfterAFailure({ keycloak, ports, tab, logoutTokens }: Scene): Promise<void> {
  await tab.settled();
  await tab.page.evaluate(`localStorage.setItem('signaldb.oidc.renewal', '{"refresh":"spent","dueMs":1}')`);
  await until(async () => (await tokenOf(tab)) === null, 'the renewal has failed', 120_000);
  await tab.click('button', 'Sign out');
  assert.equal((await keycloak.admin<unknown[]>('GET', '/company/users/ada/sessions')).length, 1);
  await signInAs(tab, 'ada');
  await tab.sees('a line of shop');

  await keycloak.admin('POST', '/company/users/ada/logout');
  await until(async () => logoutTokens.length > 0, 'Keycloak has sent a logout token', 120_000);
  assert.equal(await sendLine(ports, logoutTokens[0]!, 'shop'), 401);
  await tab.click('button', 'Sign out');
}

/** Her address is that of a mapping, but isn't verified. */
async function rejectsAGuest({ tab }: Scene): Promise<void> {
  await signInAs(tab, 'eve');
  await tab.sees(/groups: "\/guests"; email: "lead@example.org", which is not verified/);
}

async function keepsTeamsApart({ ports, routes, tab: first }: Scene): Promise<void> {
  for (const team of teams) {
    const tab = await Tab.open(first.page.context().browser()!, `http://127.0.0.1:${ports.routerHttp}`);
    await sendPods(ports);
    await tab.visit('dashboards');
    await signInAs(tab, team);
    await tab.sees('Kubernetes: cluster');
    await seesOwnNamespaces(tab, team, async () => {
      await sendSignals(ports, { authorization: `Bearer ${clusterSender.token}` }, [`${team}-test`]);
      await goesOnCall(tab, team, routes);
    });
    await tab.page.context().close();
  }
}
