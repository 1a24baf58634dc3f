// Drives the lexer, parser and composer of the library `yaml` one token at a time, so that limits apply before the work.
import { Composer, CST, type Document, isScalar, Lexer, LineCounter, Parser } from 'yaml';
import { InputError } from './input-error.ts';
import { syntaxProblem } from './yaml-problems.ts';

/** The limits of every YAML input. `values`, `characters` and `depth` apply with all aliases expanded. */
export const yamlLimits = {
  bytes: 2 ** 20,
  /** Scalars, punctuation marks, comments and line ends. The parser's time and memory follow their number. */
  tokens: 100_000,
  depth: 64,
  aliases: 10_000,
  values: 100_000,
  characters: 4 * 2 ** 20,
};

export type YamlLimits = Readonly<typeof yamlLimits>;

/** For the files that an operator gives to the program at its start. */
export const operatorYamlLimits = { bytes: 2 ** 24, tokens: 2_000_000, values: 1_000_000, characters: 2 ** 25 };

/** The parser looks back over a run of these for each further one. */
const commentsAndBlankLinesInARowMax = 2000;
/** Only one may have content, but each costs the composer a schema. */
const documentsAndDirectivesMax = 100;

export interface YamlSyntax {
  readonly document: Document.Parsed;
  /** The anchors that an alias names. */
  readonly aliases: ReadonlySet<string>;
  lineAt(offset: number): number;
}

/** The text's only document. Undefined if it has no content. @throws InputError */
export function parseSyntax(text: string, limits: YamlLimits): YamlSyntax | undefined {
  if (Buffer.byteLength(text) > limits.bytes)
    throw new InputError(`the YAML has more than ${limits.bytes} bytes. Make it smaller`, 1);
  const lines = new LineCounter();
  lines.addNewLine(0);
  const lineAt = (offset: number) => lines.linePos(offset).line;
  const aliases = new Set<string>();

  function* tokens(): Generator<CST.Token> {
    const parser = new Parser(lines.addNewLine);
    const seen = { tokens: 0, aliases: 0, lines: 0, documents: 0 };
    let isScalarNext = false;
    for (const lexeme of new Lexer().lex(text)) {
      const type: CST.TokenType | null = isScalarNext ? null : CST.tokenType(lexeme);
      isScalarNext = type === 'scalar';
      if (type !== 'space' && type !== 'scalar') seen.tokens++;
      if (type === 'newline') seen.lines++;
      else if (type !== 'space' && type !== 'comment') seen.lines = 0;
      if (type === 'doc-start' || type === 'doc-end' || type === 'directive-line') seen.documents++;
      if (type === 'alias') {
        seen.aliases++;
        aliases.add(lexeme.slice(1));
      }
      const excess =
        (seen.tokens > limits.tokens && `${limits.tokens} tokens (values, punctuation marks and line ends)`) ||
        (seen.aliases > limits.aliases && `${limits.aliases} aliases`) ||
        (seen.lines > commentsAndBlankLinesInARowMax &&
          `${commentsAndBlankLinesInARowMax} comments and blank lines in a row`) ||
        (seen.documents > documentsAndDirectivesMax && `${documentsAndDirectivesMax} documents and directives`) ||
        // The stack also holds the document and the current scalar.
        (parser.stack.length > limits.depth + 2 && `${limits.depth} levels of nesting`);
      if (excess) throw new InputError(`the YAML has more than ${excess}. Make it smaller`, lineAt(parser.offset));
      for (const token of parser.next(lexeme)) {
        yield token;
        if (token.type === 'error') return yield* parser.end();
      }
    }
    yield* parser.end();
  }

  // The library's check of keys, and its tags such as !!omap, take quadratic time.
  const composer = new Composer({ uniqueKeys: false, schema: 'core', resolveKnownTags: false });
  const documents = withoutStackTraces(() => [...composer.compose(tokens(), true, text.length)]);
  const broken = documents.find(({ errors }) => errors.length > 0)?.errors[0];
  if (broken) {
    const line = lineAt(Math.min(broken.pos[0], text.trimEnd().length));
    throw new InputError(`not valid YAML: ${syntaxProblem(broken, text.split('\n')[line - 1] ?? '')}`, line);
  }
  const [document, second] = documents.filter(
    ({ contents }) => contents && !(isScalar(contents) && contents.value === null),
  );
  if (second) throw new InputError('a second document begins here. Remove the line "---"', lineAt(second.range[0]));
  return document && { document, aliases, lineAt };
}

/** The composer creates an Error for each fault, and their stack traces would cost more than the parsing. */
function withoutStackTraces<T>(work: () => T): T {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    return work();
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}
