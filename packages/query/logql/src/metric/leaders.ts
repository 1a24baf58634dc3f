/** An insertion takes time in proportion to the count, and so does the memory of a step. */
const countMax = 256;

/** The best values of each step so far. With them, `topk` drops most samples before they get series and labels. */
export class Leaders {
  readonly #count: number;
  readonly #sign: number;
  /** For each step, the values times the sign, in ascending order. */
  readonly #best: Float64Array[] = [];

  private constructor(count: number, sign: number) {
    this.#count = count;
    this.#sign = sign;
  }

  /** For the `count` greatest values, or the least for the sign -1. Undefined if they are too many. */
  static of(count: number, sign: 1 | -1): Leaders | undefined {
    return count >= 1 && count <= countMax ? new Leaders(Math.ceil(count), sign) : undefined;
  }

  /** Records a sample. Returns false if enough earlier ones of its step are better. NaN loses against any number. */
  admit(step: number, value: number): boolean {
    this.#best[step] ??= new Float64Array(this.#count).fill(-Infinity);
    const best = this.#best[step];
    const key = Number.isNaN(value) ? -Infinity : this.#sign * value;
    if (key < best[0]!) return false;
    let at = 0;
    for (; at + 1 < best.length && best[at + 1]! < key; at++) best[at] = best[at + 1]!;
    best[at] = key;
    return true;
  }
}
