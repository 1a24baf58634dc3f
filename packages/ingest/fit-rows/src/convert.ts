import type { Data } from 'apache-arrow';
import type { ByteBudget } from './byte-budget.ts';

/**
 * Converts a column to another type, with the same number of rows and the same nulls. Conversions whose result can be
 * much larger than their input count its bytes.
 */
export type Convert = (data: Data, budget: ByteBudget) => Data;
