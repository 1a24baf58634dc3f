import { expect, it } from '@jest/globals';
import { parseAccessFile } from '../access-file.ts';
import { promptParameters } from './oidc-google.ts';

it.each([
  ['accounts.google.com', false, { access_type: 'offline', prompt: 'consent' }],
  ['https://accounts.google.com', true, { access_type: 'offline', prompt: 'select_account consent' }],
  ['https://id.example.org', false, {}],
  ['https://id.example.org', true, { prompt: 'login' }],
])('the parameters for %s; after a sign-out: %s', (issuer, asksAgain, parameters) => {
  const file = JSON.stringify({ oidc: { issuer, clientId: 'console', mappings: [{ tenantsClaim: 'teams' }] } });
  expect(promptParameters(parseAccessFile(file, 'auth.json').oidc!.issuer, asksAgain)).toEqual(parameters);
});
