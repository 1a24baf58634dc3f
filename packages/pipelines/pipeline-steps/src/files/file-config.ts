import { z } from 'zod';
import { encodingName } from './text/encodings.ts';

export const fileFormats = ['parquet', 'arrow', 'jsonl', 'csv'] as const;
export type FileFormat = (typeof fileFormats)[number];

/** `config` of the source `file`. docs/process/pipeline-files.md describes the keys. */
export const fileSourceConfig = z.strictObject({
  path: z.string().min(1),
  format: z.enum(fileFormats).optional(),
  watch: z.boolean().default(false),
  event_type: z.string().min(1).optional(),
  columns: z.record(z.string(), z.string()).default({}),
  delimiter: z.string().min(1).max(4).optional(),
  header: z.boolean().default(true),
  skip_lines: z.int().min(0).optional(),
  decimal_separator: z.enum(['.', ',']).default('.'),
  date_format: z.string().optional(),
  timestamp_format: z.string().optional(),
  encoding: z
    .string()
    .refine(encodingName, 'write the name of an encoding, such as utf-8, utf-16 or windows-1252')
    .optional(),
});

export type FileSourceConfig = z.output<typeof fileSourceConfig>;

const extensions: Readonly<Record<FileFormat, RegExp>> = {
  parquet: /\.(parquet|pq)$/i,
  arrow: /\.(arrows?|feather|ipc)$/i,
  jsonl: /\.(jsonl?|ndjson)(\.gz|\.zst)?$/i,
  csv: /\.[ct]sv(\.gz|\.zst)?$/i,
};

export const formatOf = (name: string, { format }: Pick<FileSourceConfig, 'format'>): FileFormat | undefined =>
  format ?? fileFormats.find((one) => extensions[one].test(name));
