// etcd's message PutRequest, with a key (field 1) of less than 128 bytes and a value (field 2). @signaldb/raft gets the same bytes in this benchmark.

export function encodePut(key: string, value: Uint8Array): Buffer {
  const length: number[] = [];
  for (let rest = value.length; ; rest >>>= 7) {
    length.push(rest > 127 ? (rest & 127) | 128 : rest);
    if (rest <= 127) break;
  }
  return Buffer.concat([Buffer.from([0x0a, key.length]), Buffer.from(key), Buffer.from([0x12, ...length]), value]);
}

export const keyOfPut = (message: Uint8Array): string =>
  Buffer.from(message.buffer, message.byteOffset + 2, message[1]!).toString();
