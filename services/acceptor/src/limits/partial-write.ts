// A partly rejected request is logged under the key of the whole request, so that a retry isn't stored again. The
// record's fingerprint says what was stored, so that the retry gets a true response, also after a restart.
import type { RejectedItems } from '@signaldb/otlp';
import type { AppendResult } from '@signaldb/otlp-rows';
import type { Remainder } from './tenant-limits.ts';

/** What was stored of a request, and why the rest wasn't. */
export interface StoredPart {
  readonly result: AppendResult;
  readonly reason: string;
  readonly fingerprint: string;
}

/** @param result the rows of the remainder */
export function asStored(result: AppendResult, { digest, reason }: Remainder): StoredPart {
  const { samples = 0, histograms = 0, exemplars = 0 } = result.written ?? {};
  return { result, reason, fingerprint: [digest, result.rows, samples, histograms, exemplars].join(':') };
}

/** What the first attempt has stored, by its fingerprint. Undefined if it has stored everything. */
export function asRepeated(
  whole: AppendResult,
  fingerprint: string | undefined,
  remainder: Remainder | undefined,
): StoredPart | undefined {
  if (fingerprint === undefined) return undefined;
  const [rows = 0, samples = 0, histograms = 0, exemplars = 0] = fingerprint.split(':').slice(1).map(Number);
  const cause =
    remainder?.reason ??
    'the tenant had reached its limit of active series or log streams, or the acceptor its limit of live series';
  return {
    result: { ...whole, rows, ...(whole.written && { written: { samples, histograms, exemplars } }) },
    reason: `this request repeats an earlier one, and has the same outcome: ${cause}`,
    fingerprint,
  };
}

/** Adds the rows that a limit has rejected to the invalid items of a request. */
export function withLimit(invalid: RejectedItems | undefined, rows: number, reason: string): RejectedItems | undefined {
  if (rows <= 0) return invalid; // a new drop rule may leave less of a retry than the first attempt has stored
  return { count: rows + (invalid?.count ?? 0), reason: invalid ? `${reason}; ${invalid.reason}` : reason };
}
