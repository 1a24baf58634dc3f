// The functions of Prometheus' templates: https://prometheus.io/docs/prometheus/latest/configuration/template_reference/
import { isIP } from 'node:net';
import {
  builtIn,
  type Context,
  define,
  type Integer,
  LabelMap,
  TemplateFailure,
  type TemplateFunction,
  textFunctions,
  typeOf,
  type Value,
} from '@signaldb/logql/template';
import { parseDurationMs } from '@signaldb/query-kit/time';
import { humanizeFunctions } from './humanize.ts';

/** What the functions need besides their arguments. */
export interface AlertContext extends Context {
  readonly externalUrl: string;
  /** Undefined for the default tenant. */
  readonly tenant: string | undefined;
  /** The result of a query: a list of maps with `Labels` and `Value`. */
  query(expr: string): Value[];
}

function listOf(value: Value): Value[] {
  if (Array.isArray(value)) return value;
  throw new TemplateFailure(`expected the result of a query; got ${typeOf(value)}`);
}

function sampleOf(value: Value): Map<string, Value> {
  if (value instanceof Map && value.get('Labels') instanceof LabelMap) return value;
  throw new TemplateFailure(`expected a sample; got ${typeOf(value)}`);
}

const labelOf = (sample: Value, name: string): string => (sampleOf(sample).get('Labels') as LabelMap).get(name);

function splitPort(address: string): { host: string; port: string } {
  const [, bracketed, plain, port = ''] = /^(?:\[([^[\]]*)\]|([^:[\]]*)):([^:[\]]*)$/.exec(address) ?? [];
  return { host: bracketed ?? plain ?? address, port };
}

function stripDomain(address: string): string {
  const { host, port } = splitPort(address);
  return isIP(host) ? address : host.split('.')[0] + (port && `:${port}`);
}

function secondsIn(text: string): number {
  const size = text.replace(/^-/, '');
  const ms = size === '0' ? 0 : parseDurationMs(size);
  if (ms === undefined) throw new TemplateFailure(`not a valid duration string: ${JSON.stringify(text)}`);
  return (size === text ? ms : -ms) / 1000;
}

const ofString = (call: (text: string) => Value) => define('s', (_, text: string) => call(text));
const shared = (name: string, context: Context, ...values: string[]) =>
  textFunctions[name]!.call(context, ...(values as never[]));
const externalUrl = (context: Context) => (context as AlertContext).externalUrl;
/** The console shows a query's chart and its table on one page. */
const link = define('s', (context, q: string) => {
  const { tenant } = context as AlertContext;
  return `/#/metrics?${new URLSearchParams({ q, ...(tenant && { tenant }) })}`;
});

export const alertFunctions: ReadonlyMap<string, TemplateFunction> = new Map(
  Object.entries({
    ...builtIn,
    ...humanizeFunctions,
    query: define('s', (context, expr: string) => (context as AlertContext).query(expr)),
    first: define('a', (_, samples: Value) => {
      if (listOf(samples).length === 0) throw new TemplateFailure('first() called on vector with no elements');
      return listOf(samples)[0];
    }),
    label: define('sa', (_, name: string, sample: Value) => labelOf(sample, name)),
    value: define('a', (_, sample: Value) => sampleOf(sample).get('Value')),
    strvalue: define('a', (_, sample: Value) => labelOf(sample, '__value__')),
    sortByLabel: define('sa', (_, name: string, samples: Value) =>
      listOf(samples).toSorted((a, b) => {
        const [left, right] = [labelOf(a, name), labelOf(b, name)];
        return left < right ? -1 : Number(left > right);
      }),
    ),
    args: define('a*', (_, ...values: Value[]) => new Map(values.map((value, i) => [`arg${i}`, value]))),
    reReplaceAll: define('sss', (context, pattern: string, replacement: string, text: string) =>
      shared('regexReplaceAll', context, pattern, text, replacement),
    ),
    match: define(
      'ss',
      (context, pattern: string, text: string) => (shared('count', context, pattern, text) as Integer).value > 0n,
    ),
    // Unlike LogQL's `title`, this one takes an apostrophe or a dot between two letters as part of the word.
    title: ofString((text) =>
      text.replace(/(?<![\p{L}\p{M}\p{N}_]|\p{L}['’.:])\p{Ll}/gu, (letter) => letter.toUpperCase()),
    ),
    toUpper: textFunctions.upper!,
    toLower: textFunctions.lower!,
    urlQueryEscape: textFunctions.urlencode!,
    safeHtml: ofString((text) => text),
    stripPort: ofString((address) => splitPort(address).host),
    stripDomain: ofString(stripDomain),
    parseDuration: ofString(secondsIn),
    now: define('', ({ nowNs }) => Number(nowNs / 1_000_000n) / 1000),
    graphLink: link,
    tableLink: link,
    externalURL: define('', externalUrl),
    pathPrefix: define('', (context) => URL.parse(externalUrl(context))?.pathname.replace(/\/$/, '') ?? ''),
  }),
);
