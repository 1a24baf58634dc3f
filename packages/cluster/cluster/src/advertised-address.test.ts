import { hostname } from 'node:os';
import { expect, it } from '@jest/globals';
import { parseLocation } from '@signaldb/flight';
import { advertisedAddress } from './advertised-address.ts';

it.each([
  [{ host: '10.0.0.1' }, '10.0.0.1:8816'],
  [{ host: 'writer-0.writers' }, 'writer-0.writers:8816'],
  [{ host: '::1' }, '[::1]:8816'],
  [{ host: '2001:db8::7' }, '[2001:db8::7]:8816'],
  [{ host: '0.0.0.0' }, `${hostname()}:8816`],
  [{ host: '::' }, `${hostname()}:8816`],
  [{ host: 'fe80::1%eth0' }, `${hostname()}:8816`],
  [{ host: '0:0:0:0:0:0:0:0' }, `${hostname()}:8816`],
  [{ host: '::', advertisedHost: 'fd00::1' }, '[fd00::1]:8816'],
  [{ host: '0.0.0.0', advertisedHost: 'writer' }, 'writer:8816'],
])('%j is advertised as %s, which clients understand', (listening, address) => {
  expect(advertisedAddress(listening, 8816)).toBe(address);
  expect(parseLocation(`grpc://${address}`)).toMatchObject({ target: address });
});
