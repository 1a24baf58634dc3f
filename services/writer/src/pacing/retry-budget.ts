import { isCatalogError } from '@signaldb/iceberg';
import { ObjectStoreError } from '@signaldb/object-store';

/** The steps in the life of a table's rows. Each depends on other services. */
export type Step = 'open' | 'cut' | 'commit';

/** How often each step has succeeded, for any table. This shows whether the services that it needs are available. */
export type Successes = Record<Step, number>;

/** How many failures in a row a table may have on its own. */
const ownFailuresMax = 6;
/** How many failures in a row, each after the success of another table, are tolerated for transient errors. */
const transientFailuresMax = 10;

/**
 * Decides when to stop trying. The object store, the catalog and the disk may be unavailable for a long time, and are
 * waited for. An error of the table itself is permanent, and its rows must not delay those of other tables forever.
 * So after some attempts, they are set aside. An error of the store or the catalog counts as the table's own if other
 * tables keep succeeding.
 */
export class RetryBudget {
  readonly #successes: Successes;
  readonly #step: Step;
  #ownFailures = 0;
  #transientFailures = 0;
  #successesSeen = 0;

  constructor(successes: Successes, step: Step) {
    this.#successes = successes;
    this.#step = step;
  }

  recordSuccess(): void {
    this.#successes[this.#step]++;
    this.#ownFailures = 0;
    this.#transientFailures = 0;
  }

  /** Whether the last attempts failed while other tables may have succeeded. */
  get isFailing(): boolean {
    return this.#ownFailures > 0 || this.#transientFailures > 0;
  }

  /** Counts a failed attempt, and says whether to make another. */
  recordFailure(error: unknown): 'retry' | 'give-up' {
    if (!isTransient(error, this.#step)) return ++this.#ownFailures >= ownFailuresMax ? 'give-up' : 'retry';
    const successes = this.#successes[this.#step];
    if (successes !== this.#successesSeen) this.#transientFailures++;
    this.#successesSeen = successes;
    return this.#transientFailures >= transientFailuresMax ? 'give-up' : 'retry';
  }
}

/** Whether an error usually comes from the object store, the catalog, the disk or the network. */
export function isTransient(error: unknown, step?: Step): boolean {
  if (isCatalogError(error, 'TableDamagedException')) return false;
  if (isCatalogError(error))
    return error.status >= 500 || error.status === 401 || error.code === 'CommitFailedException';
  if (error instanceof ObjectStoreError) return error.code !== 'NOT_FOUND' && error.code !== 'INVALID_KEY';
  const { name, syscall, code } = error as {
    readonly name?: string;
    readonly syscall?: string;
    readonly code?: string;
  };
  return (
    (syscall !== undefined && (code !== 'ENOENT' || step === 'cut')) || name === 'AbortError' || name === 'TimeoutError'
  );
}
