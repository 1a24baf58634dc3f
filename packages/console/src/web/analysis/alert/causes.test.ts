import { expect, it } from '@jest/globals';
import { causesFirst } from './causes.ts';

const ranked = Object.entries({ mail: undefined, db: undefined, cart: 'db', web: 'cart' }).map(
  ([service, explainedBy]) => ({ service, changes: [{ explainedBy }] }),
);

it.each([
  ['web', 'db cart web mail'],
  ['cart', 'db cart mail web'],
  ['quiet', 'mail db cart web'],
  [undefined, 'mail db cart web'],
])('for an alert of %s, lists %s', (service, expected) => {
  expect(
    causesFirst(ranked, service)
      .map((one) => one.service)
      .join(' '),
  ).toBe(expected);
});
