// Range functions that need every sample of a window: `quantile_over_time` and `rate_counter`.
import { counterRate } from '@signaldb/logql';
import { quantileOf } from '@signaldb/promql/vector';
import { compareOrders, type LineOrder, orderWidth } from '../select/line-order.ts';
import { highOf, lowOf } from '../select/times.ts';
import type { Collector, CollectorOptions, SeriesWindows } from './collector.ts';

/** The memory of a list, and of a number in it with its spare room and its copy in a window. */
const listBytes = 120;
const numberBytes = 20;

/** Given all samples of a series, returns the function of the window that has those from `from` up to `to`. */
type WindowFunction = (numbers: Float64Array) => SeriesWindows['valueIn'];

/** A sample is its value, followed by the order of its line if the function needs that. */
class SampleLists implements Collector {
  readonly needsOrder: boolean;
  readonly isCostly = true;
  readonly #width: number;
  readonly #function: WindowFunction;
  readonly #reserve: CollectorOptions['reserve'];
  /** By series and segment. */
  readonly #lists: Map<number, number[]>[] = [];

  constructor(needsOrder: boolean, { reserve }: CollectorOptions, windowFunction: WindowFunction) {
    this.needsOrder = needsOrder;
    this.#width = needsOrder ? 1 + orderWidth : 1;
    this.#function = windowFunction;
    this.#reserve = reserve;
  }

  add(series: number, segment: number, value: number, order: LineOrder): void {
    this.#lists[series] ??= new Map();
    let list = this.#lists[series].get(segment);
    this.#reserve((list ? 0 : listBytes) + numberBytes * this.#width);
    if (!list) {
      list = [];
      this.#lists[series].set(segment, list);
    }
    if (this.needsOrder) list.push(value, ...order);
    else list.push(value);
  }

  read(series: number): SeriesWindows {
    const lists = [...this.#lists[series]!].sort(([a], [b]) => a - b);
    const starts = [0];
    for (const [, list] of lists) starts.push(starts.at(-1)! + list.length / this.#width);
    const numbers = new Float64Array(starts.at(-1)! * this.#width);
    for (const [i, [, list]] of lists.entries()) numbers.set(list, starts[i]! * this.#width);
    const valueIn = this.#function(numbers);
    return {
      segments: lists.map(([segment]) => segment),
      valueIn: (from, to, endNs) => valueIn(starts[from]!, starts[to]!, endNs),
    };
  }
}

export const quantiles = (quantile: number, options: CollectorOptions): Collector =>
  new SampleLists(false, options, (values) => {
    let last = { from: 0, to: 0, value: Number.NaN };
    return (from, to) => {
      if (from !== last.from || to !== last.to) last = { from, to, value: quantileOf(quantile, values, from, to) };
      return last.value;
    };
  });

export const counterRates = (rangeSeconds: number, options: CollectorOptions): Collector =>
  new SampleLists(true, options, (numbers) => {
    // Where each sample's order begins. Its value is before it, and the order begins with the two words of the time.
    const orders = new Uint32Array(numbers.length / (1 + orderWidth)).map((_, i) => i * (1 + orderWidth) + 1);
    orders.sort((a, b) => compareOrders(numbers, numbers, a, b));
    const values = Float64Array.from(orders, (at) => numbers[at - 1]!);
    return (from, to, endNs) => {
      const ageOf = (at: number) =>
        ((highOf(endNs) - numbers[at]!) * 2 ** 32 + (lowOf(endNs) - numbers[at + 1]!)) / 1e9;
      const [firstAge, lastAge] = [ageOf(orders[from]!), ageOf(orders[to - 1]!)];
      return counterRate({ values: values.subarray(from, to), firstAge, lastAge, rangeSeconds });
    };
  });
