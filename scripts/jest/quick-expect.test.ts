import { expect, it } from '@jest/globals';

class Hidden {
  readonly #items: number[];
  constructor(...items: number[]) {
    this.#items = items;
  }
  *[Symbol.iterator]() {
    yield* this.#items;
  }
}

it.each<[unknown, unknown]>([
  [0, -0],
  [1, '1'],
  [[1], [1, 2]],
  [{ a: [{ b: 1 }] }, { a: [{ b: 2 }] }],
  [{ a: 1 }, { a: 1, b: 1 }],
  [{ a: undefined }, { b: 1 }],
  [Object.assign([1], { extra: 1 }), [1]],
  [Object.defineProperty({}, 'x', { value: 1 }), { x: 1 }],
  [Object.assign([1], { [Symbol.for('x')]: 1 }), [1]],
  [new Map([[1, 1]]), new Map([[1, 2]])],
  [new Date(1), new Date(2)],
  [Uint8Array.of(1), Uint8Array.of(2)],
  [new Hidden(1), new Hidden(2)],
])('fails for %o and %o', (a, b) => {
  expect(() => expect(a).toEqual(b)).toThrow('toEqual');
  expect(() => expect(b).toEqual(a)).toThrow('toEqual');
});

it('fails with the place in the test', () => {
  expect(() => expect(2).toBeLessThan(2)).toThrow(
    expect.objectContaining({ stack: expect.stringMatching(/^(?:(?!\n +at )[\s\S])*\n +at .*quick-expect\.test\.ts/) }),
  );
});
