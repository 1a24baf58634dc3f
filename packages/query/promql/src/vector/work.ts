// Operators that can take seconds are generators, so that their caller can pause them.

/** A computation. From time to time, it yields how much it has done since, counted in float samples. */
export type Work<Result> = Generator<number, Result, void>;

/** A histogram takes about as long as this many floats. */
export const workPerHistogram = 32;
/** The same for the labels and arrays of a series. */
const workPerSeries = 100;

/** What processing some samples of a series counts for. */
export const workOf = ({ histograms }: { readonly histograms: unknown }, samples: number): number =>
  workPerSeries + samples * (histograms ? workPerHistogram : 1);

/** Returns a function that runs a computation without a pause. */
export function atOnce<Args extends unknown[], Result>(
  begin: (...args: Args) => Work<Result>,
): (...args: Args) => Result {
  return (...args) => {
    const work = begin(...args);
    for (;;) {
      const { done, value } = work.next();
      if (done) return value;
    }
  };
}
