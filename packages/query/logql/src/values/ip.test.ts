import { isIP } from 'node:net';
import { expect, test } from '@jest/globals';
import { compileIpRange, prefixOfRange } from './ip.ts';

test.each([
  ...['1.2.3.4', '255.255.255.255', '256.1.1.1', '01.1.1.1', '1.2.3', '1.2.3.4.', '1.2.3.4.5', '', ':', '::', ':::'],
  ...['::1', '1::', '1::2::3', '1:2:3:4:5:6:7:8', '1:2:3:4:5:6:7', '1:2:3:4:5:6:7::', '1:2:3:4::5:6:7:8', '12345::'],
  ...['::FFFF:1.2.3.4', '1:2:3:4:5:6:1.2.3.4', '1.2.3.4::', '::1.2.3.4:1', ':1::2', '1::2:', 'g::1'],
])('%j is an address if Node says so', (text) => {
  if (isIP(text)) expect(compileIpRange(text)(`from ${text} ok`)).toBe(true);
  else expect(() => compileIpRange(text)).toThrow('invalid pattern');
});

test.each([
  ['10.0.0.1', true],
  ['at ...10.0.0.1:80', true],
  ['1.1.1.1,10.0.0.1', true],
  ['v10.0.0.1x', true],
  ['110.0.0.1', false],
  ['1010.0.0.1', false],
  ['1.10.0.0.1', false],
  ['1..10.0.0.1', false],
  ['10.0.0.1.5', false],
  ['10.0.0.1000', false],
  ['10.0.0.01', false],
  ['::FFFF:10.0.0.1', false],
])('%j has an address of 10.0.0.0/8: %s', (line, has) => expect(compileIpRange('10.0.0.0/8')(line)).toBe(has));

test.each([
  ['10.1.2.3', '10.1.2.3'],
  ['10.1.0.0/16', '10.1.'],
  ['10.1.0.0/15', '10.'],
  ['10.1.2.250-10.1.3.4', '10.1.'],
  ['10.0.0.0/7', ''],
  ['::1', ''],
])('only lines with the beginning of %s are tested: %j', (range, prefix) => expect(prefixOfRange(range)).toBe(prefix));
