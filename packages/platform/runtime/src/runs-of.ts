/** Divides items into runs whose sizes add up to about `sizeMax`. A larger item has a run of its own. */
export function* runsOf<T>(items: Iterable<T>, sizeOf: (item: T) => number, sizeMax: number): Generator<T[]> {
  let run: T[] = [];
  let size = 0;
  for (const item of items) {
    const own = sizeOf(item);
    if (run.length > 0 && size + own > sizeMax) {
      yield run;
      [run, size] = [[], 0];
    }
    run.push(item);
    size += own;
  }
  if (run.length > 0) yield run;
}
