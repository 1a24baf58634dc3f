// The templates in the labels and annotations of alerting rules.
import {
  LabelMap,
  parseTemplate,
  type Template,
  TemplateFailure,
  TemplateRunner,
  type Value,
} from '@signaldb/logql/template';
import { type Histogram, type Labels, labelValue } from '@signaldb/promql';
import { detached } from '@signaldb/query-kit';
import { type AlertContext, alertFunctions } from './functions.ts';

/** One series or row of a query's result. */
export interface Sample {
  readonly labels: Labels;
  readonly value: number | Omit<Histogram, 'hint'>;
  /** A trace that is an example for the value. */
  readonly traceId?: string | undefined;
}

/** What all templates of one evaluation share. */
export interface TemplateScope {
  readonly timeMs: number;
  readonly externalUrl: string;
  /** Undefined for the default tenant. */
  readonly tenant?: string | undefined;
  readonly externalLabels: Labels;
  query(expr: string): Promise<readonly Sample[]>;
}

/** The result of a template. If it has failed, the text says why. */
export interface Expansion {
  readonly text: string;
  /** The error of a query that the template needed. */
  readonly queryError?: Error | undefined;
}

const variables =
  '{{$labels := .Labels}}{{$externalLabels := .ExternalLabels}}{{$externalURL := .ExternalURL}}{{$value := .Value}}';

/** The limits of one expansion. Work is counted in characters. */
const workMax = 4_000_000;
const charsMax = 32 << 10;
/** The limits of the different queries in the templates of one rule, in one evaluation, and of all their results. */
const queriesMax = 1000;
const queriedSeriesMax = 100_000;

/** An alert keeps its texts for long, so they must not refer to the longer strings that they were cut from. */
const cut = (text: string): string => detached(text.slice(0, charsMax)).toWellFormed();

/** The pairs of name and value. */
export function pairsOf(labels: Labels): [string, string][] {
  return Array.from({ length: labels.length / 2 }, (_, i) => [labels[2 * i]!, labels[2 * i + 1]!]);
}

class SeriesLabels extends LabelMap {
  readonly #labels: Labels;

  constructor(labels: Labels) {
    super();
    this.#labels = labels;
  }

  get(name: string): string {
    return labelValue(this.#labels, name);
  }

  all(): Map<string, string> {
    return new Map(pairsOf(this.#labels));
  }
}

const dataOf = ({ labels, value }: Sample) =>
  new Map<string, Value>([
    ['Labels', new SeriesLabels(labels)],
    ['Value', typeof value === 'number' ? value : `{count:${value.count}, sum:${value.sum}}`],
  ]);

/** A parsed template, or a string without actions. */
export type AlertTemplate = Template | string;

/** @throws Error if the template is invalid */
export const parseAlertTemplate = (alertName: string, source: string): AlertTemplate =>
  source.includes('{{') ? parseTemplate(`__alert_${alertName}`, variables + source, alertFunctions) : source;

/** Why a template is invalid. Undefined if it is valid. */
export function templateProblem(source: string): string | undefined {
  try {
    parseAlertTemplate('', source);
    return undefined;
  } catch (error) {
    return (error as Error).message.replace(/^.*?__alert_:\d+: /, '');
  }
}

/** Templates run synchronously. One that needs a query is stopped with this, and runs again when the result is there. */
class MissingResult {
  readonly expr: string;

  constructor(expr: string) {
    this.expr = expr;
  }
}

/** Expands the templates of one rule at one time. Each query runs once. */
export class Expander {
  readonly #scope: TemplateScope;
  readonly #results = new Map<string, Value[] | Error>();
  readonly #context: AlertContext;
  #work = 0;
  #queriedSeries = 0;
  #queryError: Error | undefined;

  constructor(scope: TemplateScope) {
    this.#scope = scope;
    const nowNs = BigInt(scope.timeMs) * 1_000_000n;
    const check = (length: number) => {
      if (length > workMax) throw new TemplateFailure('the template does too much work; simplify its loops');
    };
    this.#context = {
      labels: new SeriesLabels([]),
      line: () => '',
      timeNs: () => nowNs,
      nowNs,
      externalUrl: scope.externalUrl,
      tenant: scope.tenant,
      check,
      spend: (length) => {
        this.#work += length;
        check(this.#work);
      },
      query: (expr) => this.#resultOf(expr),
    };
  }

  #resultOf(expr: string): Value[] {
    const result = this.#results.get(expr);
    if (Array.isArray(result)) return result;
    if (expr.length > charsMax) throw new TemplateFailure(`the query has more than ${charsMax} characters`);
    if (!result && this.#results.size < queriesMax) throw new MissingResult(detached(expr));
    this.#queryError = result;
    throw new TemplateFailure(result?.message ?? `the rule's templates run more than ${queriesMax} queries`);
  }

  async #query(expr: string): Promise<Value[]> {
    const samples = await this.#scope.query(expr);
    this.#queriedSeries += samples.length;
    if (this.#queriedSeries <= queriedSeriesMax) return samples.map(dataOf);
    throw new Error(`the queries in the rule's templates return more than ${queriedSeriesMax} series; narrow them`);
  }

  async expand(template: AlertTemplate, sample: Sample): Promise<Expansion> {
    if (typeof template === 'string') return { text: template };
    const data = dataOf(sample)
      .set('ExternalLabels', new SeriesLabels(this.#scope.externalLabels))
      .set('ExternalURL', this.#scope.externalUrl);
    this.#work = 0;
    this.#queryError = undefined;
    for (;;) {
      try {
        const result = new TemplateRunner(template, this.#context).run(data);
        if (typeof result === 'string') return { text: cut(result) };
        const text = `<error expanding template: error executing template ${template.name}: ${result.message}>`;
        return { text: cut(text), queryError: this.#queryError };
      } catch (error) {
        if (!(error instanceof MissingResult)) throw error;
        this.#results.set(error.expr, await this.#query(error.expr).catch((failure: Error) => failure));
      }
    }
  }
}
