// The keys that the steps share which write to a table.
import { limitForms, parseLimits, signalTableOf } from '@signaldb/tables';
import { z } from 'zod';

const name = z
  .string()
  .regex(/^[A-Za-z_][A-Za-z0-9_]{0,127}$/, 'write a name of letters, digits and "_" that doesn’t begin with a digit');

export const userTable = name.refine(
  (table) => !signalTableOf(table.toLowerCase()),
  'this is the table of a signal. Name one of your own',
);

export const userOrMetricTable = name.refine(
  (table) => !signalTableOf(table.toLowerCase()) || (table.startsWith('metrics_') && signalTableOf(table)),
  'spans and logs are written through OTLP. Name a table of your own, or use a sink of the type otlp',
);

export const retention = z
  .string()
  .refine((text) => {
    try {
      return parseLimits(text);
    } catch {
      return false;
    }
  }, `write ${limitForms}`)
  .optional();

/** Turns off the check that a source which starts at the beginning brings no rows that the table has already. */
export const allowDuplicates = z.boolean().default(false);
