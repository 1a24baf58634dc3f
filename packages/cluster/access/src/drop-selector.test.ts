import { expect, it } from '@jest/globals';
import { permittedOfDropped } from './drop-selector.ts';

it.each([
  ['{namespace="shop", service_name="cart"}', 'all'],
  ['{k8s.namespace.name="shop-eu"}', 'all'],
  ['{namespace="bank", service_name="cart"}', 'none'],
  ['{namespace=~"shop|bank"}', 'unknown'],
  ['{namespace!="shop"}', 'unknown'],
  ['{service_name="cart"}', 'unknown'],
])('says what the team shop may read of %s: %s', (selector, expected) => {
  expect(permittedOfDropped(selector, ['{namespace=~"shop.*"}', '{signaldb_team="shop"}'])).toBe(expected);
});
