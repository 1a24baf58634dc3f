import { expect, it } from '@jest/globals';
import { commonHost } from './listen-hosts.ts';

const local = (family: 'IPv4' | 'IPv6', address: string) =>
  ({ family, address, netmask: '', mac: '', internal: true, cidr: null, scopeid: 0 }) as const;
const ipv4 = { lo: [local('IPv4', '127.0.0.1')] };
const both = { lo: [local('IPv4', '127.0.0.1'), local('IPv6', '::1')] };

it.each([
  ['::', both, '::'],
  ['::', ipv4, '0.0.0.0'],
  ['::1', ipv4, '::1'],
  ['10.0.0.1', both, '10.0.0.1'],
])('the host %s on a machine with %j means %s', (listenHost, interfaces, host) => {
  expect(commonHost({ listenHost }, interfaces)).toBe(host);
});
