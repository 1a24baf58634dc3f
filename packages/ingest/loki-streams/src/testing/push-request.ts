// Push requests as senders write them.

import { WireWriter } from '@signaldb/otlp';

export type Entry = readonly [timeNs: bigint, line: string, metadata?: Readonly<Record<string, string>>];

export interface Stream {
  readonly labels: Readonly<Record<string, string>>;
  readonly entries: readonly Entry[];
}

export function jsonPush(streams: readonly Stream[]): Buffer {
  const values = (entries: readonly Entry[]) => entries.map(([time, ...rest]) => [String(time), ...rest]);
  return Buffer.from(
    JSON.stringify({ streams: streams.map(({ labels, entries }) => ({ stream: labels, values: values(entries) })) }),
  );
}

/** Without snappy. */
export function protobufPush(streams: readonly Stream[]): Buffer {
  const wire = new WireWriter();
  const message = (field: number, write: () => void) => {
    const start = wire.open(field);
    write();
    wire.close(start);
  };
  const integer = (field: number, value: bigint) => {
    wire.tag(field, 0);
    wire.varint64(Number(BigInt.asUintN(32, value)), Number(value >> 32n));
  };
  const entry = ([time, line, metadata = {}]: Entry) => {
    message(1, () => {
      integer(1, time / 1_000_000_000n);
      integer(2, time % 1_000_000_000n);
    });
    wire.bytes(2, Buffer.from(line));
    for (const pair of Object.entries(metadata))
      message(3, () => {
        for (const [i, text] of pair.entries()) wire.bytes(i + 1, Buffer.from(text));
      });
  };
  for (const { labels, entries } of streams)
    message(1, () => {
      const pairs = Object.entries(labels).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
      wire.bytes(1, Buffer.from(`{${pairs.join(', ')}}`));
      for (const each of entries) message(2, () => entry(each));
    });
  return Buffer.from(wire.finish());
}
