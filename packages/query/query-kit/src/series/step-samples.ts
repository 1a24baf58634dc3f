/** The samples of one series. A step without a sample takes no memory. */
export interface StepSamples {
  /** The step of each sample, counted from 0 and strictly ascending. Series share these arrays, so never change one. */
  steps: Int32Array;
  values: Float64Array;
}

/** Short series share buffers of this size, because allocating one costs more than most operators do. */
const blockBytes = 64 << 10;

const [noSteps, noValues] = [new Int32Array(0), new Float64Array(0)];

/** Builds one series after the other. */
export class SamplesBuilder {
  /** The number of samples that were added since the last series. */
  length = 0;
  #steps = new Int32Array(16);
  #values = new Float64Array(16);
  /** 0, 1, 2 and so on. The steps of a series without gaps are a view into it. */
  #allSteps = new Int32Array(0);
  #lastView = this.#allSteps;
  #borrowed: StepSamples | undefined;
  #block = new ArrayBuffer(0);
  #blockLength = 0;
  #blockEnd = 0;

  /** Adds a sample whose step is greater than that of the previous one. */
  add(step: number, value: number): void {
    if (this.length === this.#steps.length) this.#grow();
    this.#steps[this.length] = step;
    this.#values[this.length++] = value;
  }

  /** Makes room for more samples, for a hot loop that writes them from `length` on, and then sets `length`. */
  room(samples: number): StepSamples {
    while (this.length + samples > this.#steps.length) this.#grow();
    return { steps: this.#steps, values: this.#values };
  }

  /** Whether a sample of the series passes a test. */
  some(passes: (value: number) => boolean): boolean {
    for (let i = 0; i < this.length; i++) if (passes(this.#values[i]!)) return true;
    return false;
  }

  /** Ends the series, without copying it. The result is valid until the next `add`. */
  borrow(): StepSamples {
    const { length } = this;
    this.length = 0;
    if (this.#borrowed?.steps.length !== length)
      this.#borrowed = { steps: this.#steps.subarray(0, length), values: this.#values.subarray(0, length) };
    return this.#borrowed;
  }

  /**
   * Ends the series, and returns a copy.
   * @param spare an array that is overwritten and used for the values, if it has their length
   */
  take(spare?: Float64Array): StepSamples {
    const { length } = this;
    if (length === 0) return { steps: noSteps, values: noValues };
    const values = spare?.length === length ? spare : this.#allocate(Float64Array);
    for (let i = 0; i < length; i++) values[i] = this.#values[i]!;
    const steps = this.#takeSteps();
    this.length = 0;
    return { steps, values };
  }

  #takeSteps(): Int32Array {
    const { length } = this;
    const first = this.#steps[0]!;
    const end = first + length;
    if (this.#steps[length - 1] !== end - 1) {
      const steps = this.#allocate(Int32Array);
      for (let i = 0; i < length; i++) steps[i] = this.#steps[i]!;
      return steps;
    }
    if (this.#allSteps.length < end) this.#allSteps = new Int32Array(2 * end).map((_, step) => step);
    if (this.#lastView.length !== length || this.#lastView[0] !== first)
      this.#lastView = this.#allSteps.subarray(first, end);
    return this.#lastView;
  }

  #allocate<T>(Type: { new (buffer: ArrayBuffer, at: number, length: number): T; BYTES_PER_ELEMENT: number }): T {
    const bytes = 8 * Math.ceil((this.length * Type.BYTES_PER_ELEMENT) / 8);
    if (bytes > blockBytes / 8) return new Type(new ArrayBuffer(bytes), 0, this.length);
    if (this.#blockEnd + bytes > this.#blockLength) {
      // A small query needs only a small block.
      this.#block = new ArrayBuffer(Math.min(blockBytes, Math.max(512, bytes, 4 * this.#block.byteLength)));
      this.#blockLength = this.#block.byteLength;
      this.#blockEnd = 0;
    }
    this.#blockEnd += bytes;
    return new Type(this.#block, this.#blockEnd - bytes, this.length);
  }

  #grow(): void {
    const [steps, values] = [new Int32Array(2 * this.#steps.length), new Float64Array(2 * this.#steps.length)];
    steps.set(this.#steps);
    values.set(this.#values);
    this.#steps = steps;
    this.#values = values;
    this.#borrowed = undefined;
  }
}
