// The sign-in at an OpenID provider. The router talks to the provider; the browser keeps the state between the steps.

export const tokenKey = 'signaldb.token';
const renewalKey = 'signaldb.oidc.renewal';
const flowKey = 'signaldb.oidc.flow';
const signedOutKey = 'signaldb.oidc.signedOut';

/** Stored beside the token of a session. */
interface Renewal {
  readonly refresh?: string | undefined;
  /** Unix time. */
  readonly dueMs: number;
}

const retryMs = 10_000;
const storageDelayMsMax = 60_000;

const storedRenewal = (): Renewal | null => JSON.parse(localStorage.getItem(renewalKey) ?? 'null');
const storeRenewal = (renewal: Renewal) => localStorage.setItem(renewalKey, JSON.stringify(renewal));

export const hasOidcSession = (): boolean => storedRenewal() !== null;

/** Why the sign-in that has just returned from the provider has failed. */
export let oidcProblem = '';

async function call<T>(step: string, body: object): Promise<T> {
  const headers = { 'content-type': 'application/json', 'x-requested-with': 'console' };
  // Signing out reloads the page without waiting for the response.
  const options = { method: 'POST', headers, body: JSON.stringify(body), keepalive: step === 'end' };
  const response = await fetch(`api/session/oidc/${step}`, options);
  if (response.ok) return response.json();
  const isFromProxy = response.headers.get('content-type')?.includes('html');
  const message = isFromProxy ? `a proxy has responded with the status ${response.status}` : await response.text();
  throw Object.assign(new Error(message.trim()), { status: response.status });
}

function store(session: { token: string; expiresInSeconds: number; refresh?: string }): void {
  sessionStorage.removeItem(tokenKey);
  localStorage.setItem(tokenKey, session.token);
  storeRenewal({ refresh: session.refresh, dueMs: Date.now() + session.expiresInSeconds * 500 });
}

/** Leaves the page for the provider's. */
export async function startOidcSignIn(): Promise<void> {
  // Only the browser knows the console's URL in front of a proxy.
  const redirectUri = location.origin + location.pathname;
  const asksAgain = localStorage.getItem(signedOutKey) !== null;
  const { url, flow } = await call<{ url: string; flow: string }>('start', { redirectUri, asksAgain });
  sessionStorage.setItem(flowKey, JSON.stringify({ flow, view: location.hash }));
  location.assign(url);
}

/** If the provider has sent the browser back, this gets the token and returns to the view that was open. */
export async function finishOidcSignIn(): Promise<void> {
  const query = location.search;
  if (!/[?&](code|error)=/.test(query)) return;
  const started: { flow: string; view: string } | null = JSON.parse(sessionStorage.getItem(flowKey) ?? 'null');
  sessionStorage.removeItem(flowKey);
  history.replaceState(null, '', location.pathname + (started?.view ?? ''));
  dispatchEvent(new Event('hashchange'));
  try {
    if (!started) throw new Error('the sign-in was not started in this tab; sign in again');
    store(await call('finish', { flow: started.flow, query }));
    localStorage.removeItem(signedOutKey);
  } catch (error) {
    oidcProblem = (error as Error).message;
  }
}

let renewing: Promise<void> | undefined;

/** Gets a new token if half of the old one's lifetime is over. Never rejects. */
export function renewOidcSession(): Promise<void> | undefined {
  // A provider may end the session if a refresh token is used twice, so tabs take turns. Locks need HTTPS or localhost.
  if (dueRenewal())
    renewing ??= (navigator.locks?.request(renewalKey, renew) ?? renew()).finally(() => {
      renewing = undefined;
    });
  return renewing;
}
setInterval(renewOidcSession, 2000);

function dueRenewal(): Renewal | undefined {
  const renewal = storedRenewal();
  return renewal?.refresh && Date.now() >= renewal.dueMs ? renewal : undefined;
}

const pause = (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms));

/**
 * Whether this is the first tab to attempt a renewal. A tab sees the storage of others with a delay, but their locks at
 * once. So the first one holds a lock until all have seen the outcome.
 */
function claim({ dueMs }: Renewal): Promise<boolean> {
  return new Promise((resolve) => {
    if (!navigator.locks) return resolve(true);
    void navigator.locks.request(`${renewalKey}.${dueMs}`, { ifAvailable: true }, (lock) => {
      resolve(lock !== null);
      return lock && pause(storageDelayMsMax);
    });
  });
}

async function renew(): Promise<void> {
  const renewal = dueRenewal();
  if (!renewal) return;
  if (!(await claim(renewal))) {
    // The caller needs the other tab's token.
    for (let tries = 0; tries < 50 && storedRenewal()?.dueMs === renewal.dueMs; tries++) await pause(100);
    return;
  }
  const { refresh } = renewal;
  // Meanwhile, the user may sign out in any tab.
  const isCurrent = () => storedRenewal()?.refresh === refresh;
  try {
    const session = await call<Parameters<typeof store>[0]>('refresh', { refresh });
    if (isCurrent()) store(session);
    else if (!hasOidcSession()) revoke(session.refresh);
  } catch (error) {
    if (!isCurrent()) return;
    const { status } = error as { status?: number };
    if (status === 401 || status === 403) forgetTokens();
    else storeRenewal({ refresh, dueMs: Date.now() + retryMs });
  }
}

export function forgetTokens(): void {
  sessionStorage.removeItem(tokenKey);
  for (const key of [tokenKey, renewalKey]) localStorage.removeItem(key);
}

/**
 * The provider may keep its own session, also after the tokens here have expired. So the next sign-in always tells it to
 * ask for credentials.
 */
export function endOidcSession(): void {
  localStorage.setItem(signedOutKey, 'true');
  revoke(storedRenewal()?.refresh);
}

function revoke(refresh: string | undefined): void {
  if (refresh) call('end', { refresh }).catch(() => {});
}
