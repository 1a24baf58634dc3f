import { z } from 'zod';

export const fileFormats = ['parquet', 'arrow', 'jsonl', 'csv'] as const;
export type FileFormat = (typeof fileFormats)[number];

/** `config` of the source `file`. docs/pipeline-files.md describes the keys. */
export const fileSourceConfig = z.strictObject({
  path: z.string().min(1),
  format: z.enum(fileFormats).optional(),
  watch: z.boolean().default(false),
  event_type: z.string().min(1).optional(),
  columns: z.record(z.string(), z.string()).default({}),
  delimiter: z.string().min(1).max(4).optional(),
  header: z.boolean().default(true),
  skip_lines: z.int().min(0).default(0),
  decimal_separator: z.enum(['.', ',']).default('.'),
  date_format: z.string().optional(),
  timestamp_format: z.string().optional(),
  encoding: z.enum(['utf-8', 'utf-16', 'latin-1']).optional(),
});

export type FileSourceConfig = z.output<typeof fileSourceConfig>;
