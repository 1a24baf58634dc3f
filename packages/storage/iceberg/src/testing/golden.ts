import { readFileSync } from 'node:fs';
import type { Value } from '../schema/single-value.ts';

/** A file that PyIceberg wrote, see testdata/generate.py. */
export function golden(name: string): Buffer {
  return readFileSync(new URL(`../../testdata/${name}`, import.meta.url));
}

/** A value in the form of the golden files. */
export type GoldenValue = null | boolean | number | string | { readonly hex: string } | { readonly bigint: string };

const wide = /^(long|time|timestamp|timestamptz|decimal.*)$/;

/** Converts the value to this package's representation. */
export function goldenValue(type: string, value: GoldenValue): Value | null {
  if (value !== null && typeof value === 'object') {
    return 'hex' in value ? Buffer.from(value.hex, 'hex') : BigInt(value.bigint);
  }
  return typeof value === 'number' && wide.test(type) ? BigInt(value) : value;
}
