import zlib from 'node:zlib';
import { describe, expect, it } from '@jest/globals';
import { chooseEncoding, compress, Decompressor, parseEncoding } from './compression.ts';
import { Status } from './status.ts';

describe('encodings', () => {
  it.each([
    [undefined, undefined],
    ['identity', undefined],
    ['gzip', 'gzip'],
    ['deflate', 'deflate'],
    ['zstd', 'zstd'],
  ])('%j is read as %j', (header, encoding) => expect(parseEncoding(header)).toBe(encoding));

  it.each(['snappy', 'GZIP', 'gzip, deflate', ''])('%j is not', (header) => {
    expect(() => parseEncoding(header)).toThrow(expect.objectContaining({ code: Status.UNIMPLEMENTED }));
  });

  it.each([
    [undefined, undefined],
    ['identity', undefined],
    ['identity,deflate,gzip', 'gzip'],
    ['identity, deflate', 'deflate'],
    ['br', undefined],
  ])('of %j %j is chosen', (accepted, encoding) => expect(chooseEncoding(accepted)).toBe(encoding));
});

describe('Decompressor', () => {
  const text = Buffer.from('compressible '.repeat(10_000));
  const noise = Buffer.from(Array.from({ length: 50_000 }, (_, i) => (i * 7919) % 251));

  it('lets senders take turns', async () => {
    const decompressor = new Decompressor(1 << 20);
    const body = zlib.zstdCompressSync(text);
    const started: string[] = [];
    // Its bytes are first read when a message has its turn.
    const bodyOf = (sender: string) =>
      Object.defineProperty(Buffer.from(body), 'byteLength', {
        get: () => {
          started.push(sender);
          return body.length;
        },
      });
    const senders = [...Array<string>(40).fill('a'), 'b'];
    await Promise.all(senders.map((sender) => decompressor.decompress(bodyOf(sender), 'zstd', undefined, sender)));
    expect(started.indexOf('b')).toBeGreaterThan(0);
    expect(started.indexOf('b')).toBeLessThan(started.length / 4);
  });

  it.each(['gzip', 'deflate'] as const)('gives back what %s made of it', async (encoding) => {
    for (const message of [Buffer.alloc(0), text, noise]) {
      expect(
        (await new Decompressor(message.length).decompress(await compress(message, encoding), encoding)).equals(
          message,
        ),
      ).toBe(true);
    }
  });

  it.each(['gzip', 'deflate'] as const)('holds %s to the limit, small messages and large', async (encoding) => {
    for (const message of [text, Buffer.concat(Array(200).fill(noise))]) {
      const packed = await compress(message, encoding);
      await expect(new Decompressor(message.length - 1).decompress(packed, encoding)).rejects.toMatchObject({
        code: Status.RESOURCE_EXHAUSTED,
      });
    }
  });

  it('rejects what is no gzip, and a part of it', async () => {
    const decompressor = new Decompressor(1 << 30);
    const packed = zlib.gzipSync(noise);
    for (const broken of [
      Buffer.alloc(0),
      Buffer.from('no gzip'),
      packed.subarray(0, -9),
      Buffer.alloc(10_000, 'no gzip'),
    ]) {
      await expect(decompressor.decompress(broken, 'gzip')).rejects.toMatchObject({ code: Status.INTERNAL });
    }
  });

  it('does not trust the size in the trailer of gzip', async () => {
    const decompressor = new Decompressor(1 << 20);
    const unpack = (body: Buffer) => decompressor.decompress(body, 'gzip').then(String, ({ code }) => code);
    const packed = zlib.gzipSync('a small message');
    expect(await unpack(Buffer.concat([packed, packed]))).toBe('a small messagea small message');
    expect(await unpack(Buffer.concat([zlib.gzipSync(''), packed]))).toBe('a small message');
    // Its first ten bytes are a header without a checksum.
    for (let at = 10; at < packed.length; at++) {
      const damaged = Buffer.from(packed);
      damaged[at]! ^= 1;
      expect([at, await unpack(damaged)]).toEqual([at, Status.INTERNAL]);
      expect([at, await unpack(Buffer.concat([packed.subarray(0, at - 4), packed.subarray(-4)]))]).toEqual([
        at,
        Status.INTERNAL,
      ]);
      expect(await unpack(packed)).toBe('a small message');
    }
  });

  it('works on many at once', async () => {
    const decompressor = new Decompressor(1 << 30);
    const packed = zlib.gzipSync(Buffer.concat(Array.from({ length: 40 }, (_, i) => noise.subarray(i))), { level: 1 });
    expect(packed.length).toBeGreaterThan(4096);
    const all = await Promise.all(Array.from({ length: 30 }, () => decompressor.decompress(packed, 'gzip')));
    expect(new Set(all.map((message) => message.length)).size).toBe(1);
  });
});
