import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { isExpiring, validityOf } from './certificate-expiry.ts';

const pem = (name: string) => readFileSync(join(import.meta.dirname, '../testdata', name));
const both = Buffer.concat([pem('server.crt'), pem('expired.crt')]);
const [server, expired] = [Date.parse('Oct 28 09:21:05 2126 GMT'), Date.parse('Apr 1 00:00:00 2020 GMT')];

it('a chain expires with its first certificate, a bundle of authorities with its last', () => {
  expect(validityOf(both, 'chain').untilMs).toBe(expired);
  expect(validityOf(both, 'authorities').untilMs).toBe(server);
  expect(() => validityOf(pem('server.key'), 'chain')).toThrow('no certificate');
});

const days = (n: number) => n * 86_400_000;
it.each([
  ['a year', 365, 13, true],
  ['a year', 365, 15, false],
  ['a day', 1, 0.2, true],
  ['a day', 1, 0.3, false],
  ['a day', 1, -1, true],
])('a certificate for %s (%d days) with %d days left: %s', (_life, life, left, wanted) => {
  expect(isExpiring({ fromMs: 0, untilMs: days(life) }, days(life - left))).toBe(wanted);
});
