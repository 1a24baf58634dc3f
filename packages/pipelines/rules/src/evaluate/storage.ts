// What an evaluation reads and writes.
import type { Labels } from '@signaldb/promql';
import type { Rule } from '../files/rule-group.ts';
import type { Sample } from '../templates/alert-template.ts';

/** An instant query. */
export interface RuleQuery extends Pick<Rule, 'language' | 'expr' | 'rangeMs'> {
  readonly timeMs: number;
  /** The rule's name, for the list of running queries. */
  readonly name?: string;
  /** For a late evaluation. SQL leaves out the signals after this time, which it wouldn't have found on time. */
  readonly rowsUntilMs?: number | undefined;
  /** Whether it is a rule's own query, which a storage may keep parsed. */
  readonly isRepeated?: boolean;
  /** A random id. The query may lack the samples that were written after the first query with this id began. */
  readonly view?: string | undefined;
}

/** A sample, or a stale marker, which ends its series. */
export interface WrittenSample {
  readonly labels: Labels;
  readonly value: Sample['value'] | 'stale';
}

/** SignalDB works and has stored the other samples, but not those that are invalid or beyond a limit. */
export class RejectedSamplesError extends Error {}

/** A query has failed because a service is unavailable or busy. The same query can succeed later. */
export class UnavailableError extends Error {}

/** A write has met a rate limit or a full disk. That can last, and other data may still be arriving. */
export class NoCapacityError extends Error {}

/** The data of one tenant. */
export interface RuleStorage {
  /** Rejects unless the result is complete. @throws UnavailableError, or another error if the query is at fault */
  query(query: RuleQuery): Promise<readonly Sample[]>;
  /** Resolves when later queries without an earlier view see the samples. @throws RejectedSamplesError, or another error if the write has failed */
  write(samples: readonly WrittenSample[], timeMs: number): Promise<void>;
  /** Lets other work run during a long evaluation. */
  readonly pause?: () => Promise<void>;
}
