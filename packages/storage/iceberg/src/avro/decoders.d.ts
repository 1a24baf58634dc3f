declare module 'seek-bzip' {
  const bzip: { decode(input: Uint8Array, output: { writeByte(byte: number): void }): void };
  export default bzip;
}

declare module 'snappyjs' {
  const snappy: { uncompress(input: Buffer, bytesMax: number): Buffer };
  export default snappy;
}
