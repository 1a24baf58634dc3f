import { ArgumentError } from '@signaldb/query-kit/errors';
import { Regexp } from '@signaldb/query-kit/patterns';
import type { Extraction, LabelFormat, NamedLabel, Stage } from '../ast.ts';
import { compileSearch } from '../search/compile.ts';
import { parseTemplate } from '../template/parse-template.ts';
import { type JsonPath, parseJsonPath } from '../values/json-path.ts';
import { parseLinePattern } from '../values/line-pattern.ts';
import { quote } from '../values/quote.ts';
import { lineOperators, matchOperators, parseLabelFilter, parseLineFilter, parseMatcher } from './parse-filters.ts';
import type { Tokens } from './tokens.ts';

/** Each stage and each chosen field may read the whole line. */
const stagesMax = 256;

const isOneOf = (symbols: readonly string[], symbol: string): boolean => symbols.includes(symbol);

/** The key of a field in logfmt: a name, or any text in double quotes. */
function parseKey(text: string): JsonPath {
  const [, bare, quoted] = /^(?:([a-zA-Z_]\w*)|"([^"]*)")$/.exec(text.trim()) ?? [];
  const key = bare ?? quoted;
  if (key === undefined)
    throw new ArgumentError(
      `cannot parse expression ${quote(text)}; write the key as its label is named, such as "user_id" for user.id`,
    );
  return [key];
}

function parseExtractions(tokens: Tokens, parsePath: (text: string) => JsonPath): Extraction[] {
  if (tokens.peek().kind !== 'word') return [];
  let count = 0;
  return tokens.list(() => {
    if (++count > stagesMax) tokens.fail(`a parser has more than ${stagesMax} fields, which is the limit`);
    const name = tokens.name();
    return tokens.take('=')
      ? tokens.compiled((text) => ({ name, text, path: parsePath(text) }))
      : { name, text: name, path: [name] };
  });
}

function parseLogfmt(tokens: Tokens): Stage {
  const flags = new Set<string>();
  while (tokens.peek().kind === 'flag') {
    if (!['--strict', '--keep-empty'].includes(tokens.peek().text)) tokens.unexpected('--strict or --keep-empty');
    flags.add(tokens.next().text);
  }
  return {
    type: 'logfmt',
    strict: flags.has('--strict'),
    keepEmpty: flags.has('--keep-empty'),
    extractions: parseExtractions(tokens, parseKey),
  };
}

function regexpStage(regexp: Regexp): Stage {
  if (regexp.names.size === 0)
    throw new ArgumentError('at least one named capture must be supplied, such as (?P<name>\\w+)');
  return { type: 'regexp', regexp };
}

function patternStage(text: string): Stage {
  const pattern = parseLinePattern(text);
  const names = pattern.captures.filter((name) => name !== '_').sort();
  if (names.length === 0) throw new ArgumentError('at least one capture is required, such as <name>');
  const twice = names.find((name, i) => name === names[i + 1]);
  if (twice) throw new ArgumentError(`duplicate capture name (${twice})`);
  return { type: 'pattern', text, pattern };
}

function parseFormats(tokens: Tokens): LabelFormat[] {
  const names = new Set<string>();
  return tokens.list(() => {
    const first = tokens.peek();
    const name = tokens.name();
    if (name === '__error__') tokens.fail('__error__ cannot be formatted', first.start);
    if (names.has(name))
      tokens.fail(
        `multiple label name '${name}' not allowed in a single format operation; use two stages`,
        first.start,
      );
    names.add(name);
    tokens.expect('=');
    return tokens.peek().kind === 'word'
      ? { name, from: tokens.name() }
      : { name, template: tokens.compiled((text) => parseTemplate('label', text)) };
  });
}

function parseNamedLabel(tokens: Tokens): NamedLabel {
  const name = tokens.name();
  return isOneOf(matchOperators, tokens.symbol()) ? { name, matcher: parseMatcher(tokens, name) } : { name };
}

/** Each parses what follows its keyword. */
const stageParsers: Readonly<Record<string, (tokens: Tokens) => Stage>> = {
  json: (tokens) => ({ type: 'json', extractions: parseExtractions(tokens, parseJsonPath) }),
  logfmt: parseLogfmt,
  regexp: (tokens) => tokens.compiled((text) => regexpStage(new Regexp(text, tokens))),
  pattern: (tokens) => tokens.compiled(patternStage),
  unpack: () => ({ type: 'unpack' }),
  decolorize: () => ({ type: 'decolorize' }),
  line_format: (tokens) => ({ type: 'line_format', template: tokens.compiled((text) => parseTemplate('line', text)) }),
  label_format: (tokens) => ({ type: 'label_format', formats: parseFormats(tokens) }),
  drop: (tokens) => ({ type: 'drop', labels: tokens.list(() => parseNamedLabel(tokens)) }),
  keep: (tokens) => ({ type: 'keep', labels: tokens.list(() => parseNamedLabel(tokens)) }),
};

function fieldStage(name: string): Stage {
  if (name === '') throw new ArgumentError('the name of the field is empty; write it as in | field "user.id"');
  return { type: 'field', name };
}

function parseStage(tokens: Tokens): Stage {
  // Loki lacks these two stages, so its queries may filter on labels with their names.
  const own = tokens.peek(1).kind === 'string' && tokens.take('search', 'field');
  if (own === 'search') return tokens.compiled((text) => ({ type: 'search', text, filter: compileSearch(text) }));
  if (own === 'field') return tokens.compiled(fieldStage);
  const keyword = tokens.take(...Object.keys(stageParsers));
  if (keyword) return stageParsers[keyword]!(tokens);
  if (tokens.peek().kind !== 'word' && tokens.symbol() !== '(')
    tokens.unexpected('a stage, such as json or a label filter');
  return { type: 'label-filter', filter: parseLabelFilter(tokens) };
}

/** Parses the stages of a pipeline. It stops before `| unwrap`. */
export function parseStages(tokens: Tokens): Stage[] {
  const stages: Stage[] = [];
  for (;;) {
    if (stages.length > stagesMax) tokens.fail(`a pipeline has more than ${stagesMax} stages, which is the limit`);
    if (isOneOf(lineOperators, tokens.symbol())) stages.push(parseLineFilter(tokens));
    else if (tokens.symbol(1) !== 'unwrap' && tokens.take('|')) stages.push(parseStage(tokens));
    else return stages;
  }
}
