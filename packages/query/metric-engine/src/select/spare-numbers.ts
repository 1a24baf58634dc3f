// The array into which a selector copies its samples goes to the next selector. New memory costs a page fault for every
// 4 KB, and makes V8 collect garbage sooner.

/** It is kept until the next full garbage collection. */
let spare: WeakRef<Float64Array<ArrayBuffer>> | undefined;

/** Returns an array with at least this length, and with any contents. */
export function takeNumbers(length: number): Float64Array<ArrayBuffer> {
  const numbers = spare?.deref();
  spare = undefined;
  return numbers && numbers.length >= length ? numbers : new Float64Array(length);
}

/** Nothing may refer to the array any more. */
export function releaseNumbers(numbers: Float64Array<ArrayBuffer>): void {
  if (numbers.length > (spare?.deref()?.length ?? 0)) spare = new WeakRef(numbers);
}
