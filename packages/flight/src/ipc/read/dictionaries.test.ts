import { describe, expect, it } from '@jest/globals';
import { Utf8, Utf8View, vectorFromArray } from 'apache-arrow';
import { defaultIpcLimits } from '../limits.ts';
import { Dictionaries } from './dictionaries.ts';

const pieceOf = (text: string | null) => vectorFromArray([text], new Utf8()).data[0]!;

describe('a dictionary that grows with every batch', () => {
  const texts = Array.from({ length: 5000 }, (_, i) => (i % 7 === 3 ? null : `value ${i}`));

  it('has few pieces, and its memory is that of its values', () => {
    const limits = { ...defaultIpcLimits, dictionaryBytesMax: 2 ** 21 };
    const dictionaries = new Dictionaries(new Map([[0, new Utf8()]]), limits);
    for (const text of texts) dictionaries.add(0, pieceOf(text), true, 16);
    const vector = dictionaries.get(0)!;
    expect([...vector]).toEqual(texts);
    expect(vector.data.length).toBeLessThan(1024);
  });

  it('stays in pieces if its type can’t be joined', () => {
    const dictionaries = new Dictionaries(new Map([[0, new Utf8View()]]), defaultIpcLimits);
    const piece = pieceOf('a');
    const views = piece.clone(new Utf8View() as never);
    for (let i = 0; i < 1100; i++) dictionaries.add(0, views, true, 16);
    expect(dictionaries.get(0)!.length).toBe(1100);
  });
});
