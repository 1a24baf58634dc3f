import { describe, expect, it } from '@jest/globals';
import { Command } from '@signaldb/proto/raft/raft';
import { decodeCommand, encodeCommand } from './command-codec.ts';

const largest = Number.MAX_SAFE_INTEGER;

describe('a command', () => {
  it.each([
    { origin: '', number: 0, settled: 0, payload: '' },
    { origin: '0c2a1e52-9d0b-4f1c-a6ab-6a1de0e6f7a1', number: 1, settled: 0, payload: 'x' },
    { origin: 'größer', number: 127, settled: 128, payload: 'x'.repeat(127) },
    { origin: 'a', number: 2 ** 32, settled: 2 ** 31, payload: 'x'.repeat(128) },
    { origin: 'a'.repeat(300), number: largest, settled: largest, payload: 'x'.repeat(100_000) },
  ])('with number $number is the same for the generated code', ({ origin, number, settled, payload }) => {
    const encoded = encodeCommand({ origin, number, settled, payload: Buffer.from(payload) });
    const wire = { origin, number: BigInt(number), settled: BigInt(settled), payload: Buffer.from(payload) };
    expect(Command.decode(encoded)).toEqual(wire);
    for (const bytes of [encoded, Command.encode(wire).finish()]) {
      const decoded = decodeCommand(bytes);
      expect({ ...decoded, payload: Buffer.from(decoded.payload).toString() }).toEqual({
        origin,
        number,
        settled,
        payload,
      });
    }
  });

  it.each([
    {
      what: 'a number above the safe ones',
      bytes: Command.encode({ ...Command.decode(Buffer.alloc(0)), number: 2n ** 60n }).finish(),
    },
    { what: 'an unknown field', bytes: Buffer.from([0x2a, 0]) },
    { what: 'an endless number', bytes: Buffer.alloc(2000, 0x90) },
  ])('with $what is rejected', ({ bytes }) => {
    expect(() => decodeCommand(bytes)).toThrow(expect.objectContaining({ code: 'INVALID' }));
  });

  it('that is cut off within a field is rejected', () => {
    const encoded = encodeCommand({ origin: 'origin', number: 300, settled: 299, payload: Buffer.from('payload') });
    const ends = [0, 8, 11, 14, encoded.length]; // between fields
    for (let length = 0; length <= encoded.length; length++) {
      const decode = () => decodeCommand(encoded.subarray(0, length));
      if (ends.includes(length)) expect(decode).not.toThrow();
      else expect(decode).toThrow(expect.objectContaining({ code: 'INVALID' }));
    }
  });
});
