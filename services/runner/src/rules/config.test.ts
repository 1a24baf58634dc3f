import { expect, it } from '@jest/globals';
import { defineConfig, loadConfig } from '@signaldb/runtime';
import { rulesConfig } from './config.ts';

const webhooksOf = (text: string) =>
  loadConfig(defineConfig({ rules: rulesConfig }), { argv: [], env: { SIGNALDB_RULES_WEBHOOKS: text } }).rules.webhooks;

it.each(['https://a/1,slack+http://b/2', 'https://a/1\r\nslack+http://b/2\n'])('reads the URLs %j', (text) => {
  expect(webhooksOf(text)).toEqual(['https://a/1', 'slack+http://b/2']);
});

it.each(['host:9093/secret', 'ftp://a/secret', 'https://[secret'])('rejects %s without repeating it', (text) => {
  expect(() => webhooksOf(text)).toThrow(/^(?!.*secret).*expected a URL such as/);
});

it.each([
  'token=secret',
  'bearer_token:secret',
  'bearer_token=',
  'header=secret',
  'header=Host:secret',
  'bearer_token=secret%0Ax',
])('rejects the credentials %s without repeating them', (fragment) => {
  expect(() => webhooksOf(`https://a/#${fragment}`)).toThrow(
    /^(?!.*secret).*(?:expected bearer_token|can't be set|printable)/,
  );
});
