// Parses complete queries. Whether a part is a spanset, a number or series becomes clear only while it is parsed,
// because each may begin with `(`.
import type {
  Hints,
  Literal,
  Pipeline,
  Query,
  ScalarExpression,
  SeriesExpression,
  SpansetExpression,
  Stage,
} from '../ast.ts';
import { Lexer } from './lexer.ts';
import { parseField, trySignedLiteral } from './parse-field.ts';
import { metricsFunctions, parseMetrics, parseSeriesFilters, parseSeriesStage } from './parse-metrics.ts';
import { type Operand, parseOperand } from './parse-operand.ts';
import { Tokens } from './tokens.ts';

/** Parses a query without checking types. @throws ParseError */
export function parse(text: string): Query {
  const lexer = new Lexer(text);
  const tokens = new Tokens(lexer, lexer.all());
  if (tokens.peek().kind === 'end') tokens.fail('the query is empty; {} finds everything', tokens.peek().at);
  const whole = parseWhole(tokens);
  if (whole.kind === 'scalar') return tokens.unexpected('expected a comparison, as in | count() > 2');
  const hints = parseHints(tokens);
  if (tokens.peek().kind !== 'end') tokens.unexpected('expected the end of the query, an operator or |');
  if (whole.kind === 'series') return { kind: 'metrics', series: whole.series, hints };
  return { kind: 'search', pipeline: whole.pipeline, hints };
}

type Whole =
  | { readonly kind: 'pipeline'; readonly pipeline: Pipeline }
  | { readonly kind: 'scalar'; readonly scalar: ScalarExpression }
  | { readonly kind: 'series'; readonly series: SeriesExpression };

/** Parses the content of parentheses, or the whole query without its hints. */
function parseWhole(tokens: Tokens): Whole {
  let whole = parseStart(tokens);
  while (tokens.is('|')) {
    if (whole.kind === 'scalar') return tokens.unexpected('expected a comparison before it, as in count() > 2');
    tokens.takeJoin(['|']);
    whole =
      whole.kind === 'series'
        ? { kind: 'series', series: parseSeriesStage(tokens, whole.series) }
        : parseStage(tokens, whole.pipeline);
  }
  return whole;
}

function parseStart(tokens: Tokens): Whole {
  const { at, text } = tokens.peek();
  if (tokens.isCall('by') || tokens.isCall('select'))
    return parseStage(tokens, { spansets: { node: 'filter', at }, stages: [] });
  if (tokens.isCall('coalesce') || (tokens.isCall() && metricsFunctions.includes(text)))
    tokens.fail(`${text}() needs spans before it: write {} | ${text}(…)`, at);
  return wholeOf(parseOperand(tokens, parseParenthesized), { node: 'filter', at });
}

/** Converts an operand to the beginning of a pipeline. Numbers and comparisons without braces refer to all spans. */
function wholeOf(operand: Operand, everything: Pipeline['spansets']): Whole {
  switch (operand.kind) {
    case 'spansets':
      return { kind: 'pipeline', pipeline: pipelineOf(operand.spansets) };
    case 'compared':
      return { kind: 'pipeline', pipeline: { spansets: everything, stages: [operand.stage] } };
    default:
      return operand;
  }
}

/** Parentheses around a pipeline have no meaning of their own if no operator follows or precedes them. */
const pipelineOf = (spansets: SpansetExpression): Pipeline =>
  spansets.node === 'pipeline' ? spansets.pipeline : { spansets, stages: [] };

function parseParenthesized(tokens: Tokens): Operand {
  const { at } = tokens.next();
  const whole = tokens.nested(() => parseWhole(tokens));
  tokens.require(')', ' or an operator');
  if (whole.kind !== 'pipeline') return whole;
  const { pipeline } = whole;
  return {
    kind: 'spansets',
    spansets: pipeline.stages.length === 0 ? pipeline.spansets : { node: 'pipeline', pipeline, at },
  };
}

/** Parses a stage after spans and a `|`. */
function parseStage(tokens: Tokens, pipeline: Pipeline): Whole {
  const { at, text } = tokens.peek();
  const followedBy = (...stages: readonly Stage[]): Whole => ({
    kind: 'pipeline',
    pipeline: { ...pipeline, stages: [...pipeline.stages, ...stages] },
  });
  if (tokens.isCall() && (text === 'by' || text === 'select')) {
    tokens.next();
    return followedBy({ node: text, fields: tokens.arguments(() => parseField(tokens)), at });
  }
  if (tokens.isCall('coalesce')) {
    tokens.next();
    tokens.require('(');
    tokens.require(')');
    return followedBy({ node: 'coalesce', at });
  }
  if (tokens.isCall('topk') || tokens.isCall('bottomk'))
    tokens.fail(`${text}() needs series before it: write | rate() by(name) | ${text}(…)`, at);
  if (tokens.isCall() && metricsFunctions.includes(text))
    return { kind: 'series', series: parseSeriesFilters(tokens, parseMetrics(tokens, pipeline)) };
  const operand = parseOperand(tokens, parseParenthesized);
  switch (operand.kind) {
    case 'spansets': {
      const { spansets, stages } = pipelineOf(operand.spansets);
      return followedBy({ node: 'where', spansets, at }, ...stages);
    }
    case 'compared':
      return followedBy(operand.stage);
    case 'scalar':
      return { kind: 'scalar', scalar: { node: 'piped', pipeline, value: operand.scalar, at } };
    case 'series':
      return tokens.fail('series can’t follow a |; a metrics function such as rate() can', at);
  }
}

function parseHints(tokens: Tokens): Hints {
  const hints: Record<string, Literal> = Object.create(null);
  if (!tokens.take('with')) return hints;
  tokens.arguments(() => {
    const name = tokens.next();
    if (name.kind !== 'word') tokens.fail('expected the name of a hint, as in with(most_recent=true)', name.at);
    tokens.require('=');
    const literal = trySignedLiteral(tokens);
    if (!literal) tokens.unexpected('expected a value');
    hints[name.text] = literal;
  });
  return hints;
}
