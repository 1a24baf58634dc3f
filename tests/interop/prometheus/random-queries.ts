// Queries over the series of `random-series.ts`. Two right engines may round differently, so an operation that can turn
// a last digit into another answer, such as `==`, `floor` or `resets`, only gets operands that both compute exactly.
import type { Random } from './random-series.ts';

const floats = ['requests_total', 'errors_total', 'temperature', 'queue.length', 'special', 'mixed'];
export const histograms = ['latency', 'sizes', 'waiting', 'mixed'];
const matchers = [
  'job="api"',
  'job!="api"',
  'instance=~"a|b"',
  'instance!~"."',
  'instance=~"ü."',
  '"k8s.zone"=""',
  '"k8s.zone"=~".+"',
  'none=""',
];
const groupings = ['', 'by (job)', 'by (instance, "k8s.zone")', 'without (instance)', 'without ()', 'by (__name__)'];
const matchings = ['', '', 'on (job, instance)', 'ignoring ("k8s.zone")', 'on (job)', 'on ()'];

/**
 * Unix times share most of their digits, so in both engines the order of the series changes the ninth digit of their
 * variance. A remainder is exact, and removes the shared digits.
 */
const withTimesOfDay = (operand: string): string =>
  /ts_of_|timestamp\(/.test(operand) ? `(${operand}) % 86400` : operand;

export class RandomQueries {
  readonly #random: Random;
  readonly #timeMs: number;

  /** @param timeMs a time at which there are samples */
  constructor(random: Random, timeMs: number) {
    this.#random = random;
    this.#timeMs = timeMs;
  }

  #oneOf(...choices: (string | (() => string))[]): string {
    const choice = this.#random.pick(choices);
    return typeof choice === 'string' ? choice : choice();
  }

  #word(words: string): string {
    return this.#random.pick(words.split(' '));
  }

  selector(names: readonly string[] = [...floats, ...histograms]): string {
    const random = this.#random;
    const name =
      random.next() < 0.05 ? `__name__=~"${random.pick(names)}|${random.pick(names)}"` : `"${random.pick(names)}"`;
    return `{${[name, ...random.many(2, () => random.pick(matchers))].join(', ')}}`;
  }

  #shift(): string {
    const at = ` @ ${Math.floor(this.#timeMs / 1000) - 100}`;
    return this.#oneOf('', '', '', '', '', ' offset 3m', ' offset -45s', ' @ start()', ' @ end() offset 1m', at);
  }

  #range(names: readonly string[], depth: number): string {
    const range = this.#word('30s 1m 2m 5m 17m 90 1m+30s');
    if (depth === 0 || this.#random.next() < 0.75) return `${this.selector(names)}[${range}]${this.#shift()}`;
    return `(${this.#exact(names, depth - 1)})[${range}:${this.#oneOf('', '20s', '47s')}]${this.#shift()}`;
  }

  #exact(names: readonly string[], depth: number): string {
    const selector = () => this.selector(names) + this.#shift();
    if (depth === 0) return selector();
    const inner = () => this.#exact(names, depth - 1);
    const matching = () => this.#random.pick(matchings);
    const comparison = () => `${this.#word('== != < > <= >=')}${this.#oneOf('', ' bool')}`;
    return this.#oneOf(
      selector,
      () => `${this.#word('min max count group')} ${this.#random.pick(groupings)} (${inner()})`,
      () =>
        `${this.#word('min max sum count first last present absent ts_of_min ts_of_max ts_of_first ts_of_last')}_over_time(${this.#range(names, depth - 1)})`,
      () => `${this.#word('changes resets idelta')}(${this.#range(names, depth - 1)})`,
      () => `${this.#word('abs ceil floor round sgn absent -')}(${inner()})`,
      () => `sum ${this.#random.pick(groupings)} (${inner()})`,
      () => `(${inner()} ${this.#oneOf('+', '-', '*', '%', comparison)} ${this.#word('2 0.5 -3 1 0')})`,
      () => `(${inner()} ${this.#oneOf('+', '-', 'and', 'or', 'unless', comparison)} ${matching()} ${inner()})`,
      () => `(${inner()} - on (job) group_left max by (job) (${inner()}))`,
      () => `(count by (job) (${inner()}) ${comparison()} ignoring (instance, "k8s.zone") group_right () ${inner()})`,
      () => `clamp(${inner()}, ${this.#word('0 -5 100')}, 50)`,
      () =>
        `label_replace(${inner()}, "${this.#word('new job')}", "$2-$1", "${this.#word('job instance')}", "(.)(.*)")`,
      () => `label_join(${inner()}, "both", "/", "job", "k8s.zone")`,
      () => `${this.#word('hour minute day_of_week days_in_month floor')}(timestamp(${inner()}))`,
      () => `limit_ratio(${this.#word('0.3 -0.6 1')}, ${inner()})`,
      () => `vector(scalar(${inner()}))`,
    );
  }

  #rates(names: readonly string[]): string {
    const rates = `${this.#word('rate rate increase delta irate avg_over_time')}(${this.#range(names, 1)})`;
    return this.#oneOf(rates, `${this.#word('sum avg')} ${this.#random.pick(groupings)} (${rates})`);
  }

  #quantile(): string {
    return this.#word('0 0.251 0.517 0.993 1 1.5 -1');
  }

  /** A query whose value is a scalar or an instant vector. */
  query(): string {
    const exact = () => this.#exact(floats, this.#random.pick([1, 2, 3]));
    const range = () => this.#range(floats, 2);
    const natives = () =>
      this.#oneOf(
        () => this.#rates(histograms),
        () => this.#exact(histograms, 1),
      );
    const buckets = () => `${this.#word('rate last_over_time')}(${this.#range(['duration_bucket'], 0)})`;
    const distribution = () => this.#oneOf(natives, buckets, () => `sum by (le, job) (${buckets()})`);
    const grouping = this.#random.pick(groupings);
    return this.#oneOf(
      exact,
      exact,
      natives,
      () => this.#exact(histograms, 2),
      () => this.#rates(floats),
      () => `${this.#rates(floats)} / ${this.#rates(['requests_total'])}`,
      () => {
        const operator = this.#word('avg stddev stdvar');
        return `${operator} ${grouping} (${operator === 'avg' ? exact() : withTimesOfDay(exact())})`;
      },
      () => `quantile ${grouping} (${this.#quantile()}, ${exact()})`,
      () => `${this.#word('topk bottomk')} ${grouping} (2, ${this.#exact(['temperature'], 0)})`,
      () => `count_values ${grouping} ("value", ${this.#exact(floats, 1)})`,
      () => `${this.#word('deriv stddev_over_time stdvar_over_time mad_over_time')}(${range()})`,
      () => `predict_linear(${range()}, 600)`,
      () => `double_exponential_smoothing(${range()}, 0.3, 0.6)`,
      () => `quantile_over_time(${this.#quantile()}, ${range()})`,
      () => `${this.#word('sqrt ln log2 log10 exp atan tanh deg')}(${exact()})`,
      () => `${exact()} ${this.#word('/ ^ atan2')} ${this.#oneOf('2', '0', '-0.5', 'scalar(count({"special"}))')}`,
      () => `histogram_quantile(${this.#quantile()}, ${distribution()})`,
      () => `histogram_fraction(${this.#word('-Inf -1 0 0.7')}, ${this.#word('0.3 2 7 Inf')}, ${distribution()})`,
      () => `histogram_${this.#word('count sum avg stddev stdvar')}(${natives()})`,
      () => `${this.#exact(histograms, 0)} ${this.#word('</ >/')} ${this.#word('-1 0 0.7 3')}`,
    );
  }
}
