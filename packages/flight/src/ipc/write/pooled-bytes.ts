/**
 * Zeros to write a small message into. They are a part of Node's buffer pool, because allocating memory for each
 * message takes longer than encoding it.
 */
export const pooledBytes = (length: number): Uint8Array => Buffer.allocUnsafe(length).fill(0);
