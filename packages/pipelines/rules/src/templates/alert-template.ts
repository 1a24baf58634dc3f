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
/** The limit of different queries in the templates of one rule, in one evaluation. */
const queriesMax = 1000;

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
    if (!result && this.#results.size < queriesMax) throw new MissingResult(expr);
    this.#queryError = result;
    throw new TemplateFailure(result?.message ?? `the rule's templates run more than ${queriesMax} queries`);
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
        if (typeof result === 'string') return { text: result.slice(0, charsMax).toWellFormed() };
        const text = `<error expanding template: error executing template ${template.name}: ${result.message}>`;
        return { text: text.slice(0, charsMax), queryError: this.#queryError };
      } catch (error) {
        if (!(error instanceof MissingResult)) throw error;
        const samples = this.#scope.query(error.expr).then((found) => found.map(dataOf));
        this.#results.set(error.expr, await samples.catch((failure: Error) => failure));
      }
    }
  }
}
