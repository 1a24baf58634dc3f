import { OtlpDecodeError, type RejectedItems } from '@signaldb/otlp';

/** Each rejection costs an exception, so a request with more of them is rejected as a whole. */
const countMax = 10_000;

/** Counts the streams and entries of a push that are left out while the others are stored. */
export class Rejections {
  #count = 0;
  #firstReason = '';

  /** Records an error in one stream or entry. Throws any other error again. */
  add(error: unknown): void {
    if (!(error instanceof OtlpDecodeError) || error.code !== 'INVALID') throw error;
    this.#firstReason ||= error.message;
    if (++this.#count > countMax)
      throw new OtlpDecodeError(
        `more than ${countMax} streams and entries are invalid, so none was stored. The first: ${this.#firstReason}`,
        'TOO_LARGE',
      );
  }

  get summary(): RejectedItems | undefined {
    return this.#count === 0 ? undefined : { count: this.#count, reason: this.#firstReason };
  }
}
