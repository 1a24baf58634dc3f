import type { RangeAggregation } from '@signaldb/logql';
import type { Collector, CollectorOptions } from './collector.ts';
import {
  countAt,
  extreme,
  outermost,
  PartialAggregates,
  squaresAt,
  sum,
  valueAt,
  variance,
} from './partial-aggregates.ts';
import { counterRates, quantiles } from './sample-lists.ts';

/** The collector that computes a range function. */
export function collectorOf({ operator, parameter, rangeNs }: RangeAggregation, options: CollectorOptions): Collector {
  const seconds = Number(rangeNs) / 1e9;
  switch (operator) {
    case 'count_over_time':
    case 'absent_over_time':
    case 'bytes_over_time':
    case 'sum_over_time':
      return new PartialAggregates(sum, options);
    case 'rate':
    case 'bytes_rate':
      return new PartialAggregates(sum, options, (partial) => partial[valueAt]! / seconds);
    case 'avg_over_time':
      return new PartialAggregates(sum, options, (partial) => partial[valueAt]! / partial[countAt]!);
    case 'min_over_time':
    case 'max_over_time':
      return new PartialAggregates(extreme(operator === 'max_over_time' ? 1 : -1), options);
    case 'first_over_time':
    case 'last_over_time':
      return new PartialAggregates(outermost(operator === 'last_over_time' ? 1 : -1), options);
    case 'stdvar_over_time':
      return new PartialAggregates(variance, options, (partial) => partial[squaresAt]! / partial[countAt]!);
    case 'stddev_over_time':
      return new PartialAggregates(variance, options, (partial) => Math.sqrt(partial[squaresAt]! / partial[countAt]!));
    case 'quantile_over_time':
      return quantiles(parameter!, options);
    case 'rate_counter':
      return counterRates(seconds, options);
  }
}
