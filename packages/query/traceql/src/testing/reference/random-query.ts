import { pickOne, type Random } from './random.ts';

const attributes = [
  '.a',
  '.b',
  'span.a',
  'span.b',
  'span.c',
  'resource.a',
  'resource.service.name',
  'event.a',
  'link.b',
];
const more = [
  'instrumentation.a',
  'span.http.status_code',
  'parent.a',
  'parent.span.b',
  'parent.resource.service.name',
];
const numbers = [
  'duration',
  'traceDuration',
  'span:childCount',
  'event:timeSinceStart',
  'parent.duration',
  ...attributes,
];
const texts = [
  'name',
  'statusMessage',
  'rootName',
  'rootServiceName',
  'event:name',
  'instrumentation:name',
  ...attributes,
];
const relations = ['>', '<', '>>', '<<', '~'].flatMap((o) => [o, `!${o}`, `&${o}`]);
const orders = ['=', '!=', '<', '<=', '>', '>='];
const equalities = ['=', '!='];

/** Generates valid queries for the traces of `randomTrace`. */
export class RandomQueries {
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  /** A query for traces. */
  search(): string {
    return this.#pipeline(2);
  }

  /** A query for series. */
  metrics(): string {
    const series = this.#series();
    switch (this.#random(8)) {
      case 0:
        return `(${series}) ${this.#pick(['+', '-', '*', '/'])} ({} | ${this.#pick(['rate()', 'count_over_time()'])})`;
      case 1:
        return `(${series}) * ${this.#pick(['2', '0.5', '-1'])} | ${this.#pick(['topk', 'bottomk'])}(2)`;
      case 2:
        return `${series} ${this.#pick(orders)} ${this.#pick(['1', '0.5', '1s'])}`;
      case 3:
        return `${this.#pipeline(1)} | compare({ ${this.#condition(1)} }, ${1 + this.#random(4)})`;
      default:
        return series;
    }
  }

  #series(): string {
    const measure = `${this.#pick(['min', 'max', 'avg', 'sum', 'histogram'])}_over_time(${this.#pick(numbers)})`;
    const quantile = `quantile_over_time(${this.#pick(numbers)}, .5, .99)`;
    const made = this.#pick(['rate()', 'count_over_time()', measure, quantile]);
    const by = this.#pick([
      '',
      ' by(name)',
      ' by(resource.service.name, status)',
      ` by(${this.#pick([...attributes, ...more, 'parent.status'])})`,
    ]);
    return `${this.#pipeline(1)} | ${made}${by}`;
  }

  #pick<T>(from: readonly T[]): T {
    return pickOne(this.#random, from);
  }

  #pipeline(depth: number): string {
    const stages = Array.from({ length: Math.max(0, this.#random(4) - 1) }, () => this.#stage(depth));
    return [this.#spansets(depth), ...stages].join(' | ');
  }

  #spansets(depth: number): string {
    if (depth > 0 && this.#random(8) === 0) return `(${this.#pipeline(depth - 1)})`;
    if (depth === 0 || this.#random(2) === 0) return this.#random(8) === 0 ? '{}' : `{ ${this.#condition(2)} }`;
    const side = () => (this.#random(4) === 0 ? `(${this.#pipeline(depth - 1)})` : this.#spansets(0));
    return `${side()} ${this.#pick(['&&', '||', ...relations])} ${side()}`;
  }

  #stage(depth: number): string {
    switch (this.#random(6)) {
      case 0:
        return `by(${this.#pick([...attributes, ...texts, 'kind', 'duration > 1s'])})`;
      case 1:
        return 'coalesce()';
      case 2:
        return `select(${this.#pick(texts)})`;
      case 3:
        return this.#spansets(depth - 1 > 0 ? 1 : 0);
      default:
        return `${this.#aggregate()} ${this.#pick(orders)} ${this.#pick(['1', '2', '1s', '0.5', this.#aggregate()])}`;
    }
  }

  #aggregate(): string {
    if (this.#random(2) === 0) return 'count()';
    return `${this.#pick(['min', 'max', 'avg', 'sum'])}(${this.#pick(numbers)})`;
  }

  #condition(depth: number): string {
    if (depth > 0 && this.#random(3) === 0) {
      const operands = Array.from({ length: 2 + this.#random(2) }, () => this.#condition(depth - 1));
      const joined = `(${operands.join(this.#pick([' && ', ' || ']))})`;
      return this.#random(4) === 0 ? `!${joined}` : joined;
    }
    const field = this.#pick([...attributes, ...more]);
    const text = this.#pick(['"x"', '"y"', '"xyz"', '""', '"200"', '"shop"', '"GET /"']);
    const number = this.#pick(['0', '1', '2', '0.5', '200', '-1', '500ms', '9007199254740993']);
    const pattern = this.#pick(['"x.*"', '".*y.*"', '"x|y"', '"[a-z]+"', '".*"', '"(GET|POST) /.*"']);
    return this.#pick([
      `${field} ${this.#pick(orders)} ${this.#pick([text, number])}`,
      `${field} ${this.#pick(equalities)} ${this.#pick(['true', 'false', this.#pick(attributes)])}`,
      `${this.#pick(['.a', 'span.b', 'event.a', 'event:name', 'span:parentID', 'rootName'])} ${this.#pick(equalities)} nil`,
      `${this.#pick(texts)} ${this.#pick(['=~', '!~'])} ${pattern}`,
      `${this.#pick(texts)} ${this.#pick(orders)} ${text}`,
      `${this.#pick(numbers)} ${this.#pick(orders)} ${number}`,
      `${this.#pick(numbers)} ${this.#pick(['+', '-', '*', '/', '%'])} ${this.#pick(['2', 'duration', '.a'])} ${this.#pick(orders)} ${number}`,
      `status ${this.#pick(equalities)} ${this.#pick(['ok', 'error', 'unset'])}`,
      `kind ${this.#pick(equalities)} ${this.#pick(['server', 'client', 'internal'])}`,
      `nestedSetParent ${this.#pick(orders)} ${this.#pick(['0', '-1', '1'])}`,
      field,
    ]);
  }
}
