import { createHash } from 'node:crypto';
import type { PartitionSpec, Value } from '@signaldb/iceberg';
import type { PartitionTuple } from './partitioning.ts';

const namePartMax = 64;
const pathMax = 512;

/**
 * The folder of a partition within the table's data. It is different for different partitions. The names are for
 * people, since Iceberg uses the manifests. A text that isn't safe in a key, or could be mistaken for another value,
 * ends with `~` and its hash.
 */
export function partitionPath({ fields }: PartitionSpec, tuple: PartitionTuple): string {
  const path = fields
    .map((field, i) => `${safeText(field.name)}=${valueText(field.transform, tuple[i] ?? null)}`)
    .join('/');
  return path.length <= pathMax ? path : `~${hashOf(path)}`;
}

function valueText(transform: string, value: Value | null): string {
  if (value === null) return 'null';
  if (typeof value === 'string') return value === 'null' ? `null~${hashOf(value)}` : safeText(value);
  if (value instanceof Uint8Array) return safeText(Buffer.from(value).toString('hex'));
  if (transform === 'hour') return dateText(Number(value) * 3_600_000, 13) ?? String(value);
  if (transform === 'day') return dateText(Number(value) * 86_400_000, 10) ?? String(value);
  return Object.is(value, -0) ? '-0' : String(value);
}

/** Formats a time as `2026-01-31` or `2026-01-31-23`. Undefined if the year doesn't have four digits. */
function dateText(ms: number, length: number): string | undefined {
  const date = new Date(ms);
  const year = date.getUTCFullYear(); // NaN after the last date of JavaScript.
  return year >= 0 && year <= 9999 ? date.toISOString().slice(0, length).replace('T', '-') : undefined;
}

function safeText(text: string): string {
  const safe = text.slice(0, namePartMax).replace(/[^A-Za-z0-9_-]/g, '_');
  return safe === text && text !== '' ? text : `${safe.slice(0, namePartMax - 17)}~${hashOf(text)}`;
}

const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 16);
