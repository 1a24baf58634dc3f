import { expect, it } from '@jest/globals';
import { addressOf, peerOf, serviceOf } from './peers.ts';

it.each<[Record<string, string>, string, string]>([
  [{ 'server.address': 'tax.example.com', 'server.port': '443' }, 'external', 'tax.example.com'],
  [{ 'net.peer.name': 'localhost', 'net.peer.port': '8080' }, 'external', 'localhost:8080'],
  [{ 'http.host': 'cart:8080', 'net.peer.port': '8080' }, 'external', 'cart:8080'],
  [{ 'peer.service': 'billing', 'server.address': '10.1.2.3' }, 'external', 'billing'],
  [{ 'rpc.service': 'shop.Cart', 'server.port': '50051' }, 'external', 'shop.Cart'],
  [{ 'db.system': 'redis', 'server.address': '' }, 'database', 'redis'],
  [{ 'db.system.name': 'mysql', 'db.system': 'other', 'server.address': 'db' }, 'database', 'mysql at db'],
  [{ 'messaging.system': 'kafka', 'peer.service': 'queue' }, 'broker', 'kafka'],
  [{}, 'external', ''],
])('names the peer of %j', (attributes, kind, name) => {
  const labels = Object.fromEntries(Object.entries(attributes).map(([key, value]) => [`span.${key}`, value]));
  expect(peerOf(labels)).toMatchObject({ kind, name });
});

it('quotes the values of a filter, and finds a port of either type', () =>
  expect(peerOf({ 'span.server.address': 'a" || "', 'span.server.port': '81' }).filter).toBe(
    'span.server.address = "a\\" || \\"" && (span.server.port = 81 || span.server.port = "81")',
  ));

it.each([
  ['https://tax.example.com', 'tax.example.com'],
  ['http://ann:p@ss@cart:8080/a@b?c', 'cart:8080'],
  ['http://[::1]:81?a=http://b/', '[::1]:81'],
  ['/cart', undefined],
  ['file:///cart', undefined],
])('finds the address of %s', (url, address) => expect(addressOf(url)).toBe(address));

it.each<[string, Record<string, number>, string | undefined]>([
  ['10.1.2.3:80', { cart: 60 }, 'cart'],
  ['proxy', { cart: 60, api: 40 }, undefined],
  ['cart:8080', {}, 'cart'],
  ['cart.shop.svc.cluster.local:8080', {}, 'cart'],
  ['api.example.com', {}, undefined],
  ['', { cart: 100 }, 'cart'],
  ['', { cart: 50 }, undefined],
])('knows which service %j is after the answers %j to 100 calls', (name, answers, service) => {
  const evidence = { answers: new Map(Object.entries(answers)), succeeded: 100 };
  expect(serviceOf({ kind: 'external', name }, evidence, new Set(['cart', 'api', '']))).toBe(service);
});
