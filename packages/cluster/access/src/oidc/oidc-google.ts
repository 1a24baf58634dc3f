// Where Google departs from OpenID Connect: https://developers.google.com/identity/openid-connect/openid-connect

const google = 'https://accounts.google.com';

/** Older tokens of Google name their issuer without a scheme. */
export const standardIssuer = <T>(issuer: T): T | string => (issuer === 'accounts.google.com' ? google : issuer);

/**
 * The parameters of an authorization request that differ between providers. Google gives a refresh token only with
 * `access_type` and a new consent, and has no `prompt=login`.
 */
export function promptParameters(issuer: string, asksAgain: boolean): Record<string, string> {
  if (issuer === google) return { access_type: 'offline', prompt: asksAgain ? 'select_account consent' : 'consent' };
  return asksAgain ? { prompt: 'login' } : {};
}
