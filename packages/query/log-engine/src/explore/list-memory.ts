import { QueryError } from '@signaldb/query-kit/errors';
import type { RunOptions } from '../select/log-group.ts';

/** The memory of a list that has no limit on its length. */
export class ListMemory {
  readonly #bytesMax: number;
  #bytes = 0;

  constructor({ memoryBytesMax = Number.POSITIVE_INFINITY }: Pick<RunOptions, 'memoryBytesMax'>) {
    this.#bytesMax = memoryBytesMax;
  }

  /** Counts an item with a text of this length. It is copied a few times on its way to the client. @throws QueryError */
  add(length: number): void {
    this.#bytes += 128 + 4 * length;
    if (this.#bytes <= this.#bytesMax) return;
    const advice = 'use a narrower selector or a shorter range of time';
    throw new QueryError('LIMIT', `the answer needs more than ${this.#bytesMax} bytes of memory; ${advice}`);
  }
}
