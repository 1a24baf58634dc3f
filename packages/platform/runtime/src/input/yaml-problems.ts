import type { ErrorCode, YAMLError } from 'yaml';

export const quoteAdvice = 'If it is text, put the whole value in single quotes';

const indentation = `a line is indented wrongly, a colon or the space after it is missing, or a value contains ": ". ${quoteAdvice}`;
const alias = `a value that begins with * or & is an alias or an anchor. ${quoteAdvice}`;
const invisible =
  'the line has a no-break space or another invisible character, as text from web pages does. Type it again';
const slashes = 'a comment begins with #, not with // or /*';

/** The parser's own messages may quote the file, and with it a secret. */
const causes: Partial<Record<ErrorCode, string>> = {
  BAD_ALIAS: alias,
  BAD_DQ_ESCAPE: 'a backslash within double quotes begins an escape. Use single quotes, or double the backslash',
  BAD_INDENT: 'a line is indented wrongly, or a bracket is not closed',
  BAD_SCALAR_START: `a value can't begin with this character. ${quoteAdvice}`,
  BLOCK_AS_IMPLICIT_KEY: indentation,
  MISSING_CHAR: 'a closing quote or bracket, a comma, a colon or a "-" is missing',
  MULTILINE_IMPLICIT_KEY: indentation,
  TAB_AS_INDENT: 'the line is indented with a tab. Use spaces',
  TAG_RESOLVE_FAILED: `a word that begins with ! is a tag. ${quoteAdvice}`,
};

/** Explains an error of the parser without quoting the file. */
export function syntaxProblem({ code }: YAMLError, line: string): string {
  if (/[\u00a0\u200b\u202f\ufeff]/.test(line)) return invisible;
  if (line.startsWith('```')) return 'remove the lines with ```, which belong to Markdown';
  if (/(^|\s)\/[/*]/.test(line)) return slashes;
  if (/^\s*[\w.]+\s*=/.test(line)) return 'write "key: value", not "key=value"';
  return causes[code] ?? `unexpected characters, or wrong indentation. ${quoteAdvice}`;
}

/** Finds the traces of word processors and of other formats in a scalar that is valid YAML. */
export function typingProblem(text: string, type: string | undefined): string | undefined {
  if (type !== 'QUOTE_SINGLE' && /(^|[/:=])\$\{(env:)?[A-Z_][A-Z0-9_]*(:?-[^}]{0,200})?\}/.test(text))
    return `environment variables such as \${NAME} are not expanded in this file. Write the value itself. ${quoteAdvice}`;
  if (type !== 'PLAIN') return undefined;
  if (/(^|:)[\u00a0\u200b\u202f\ufeff]|[\u00a0\u200b\u202f\ufeff]$/.test(text)) return invisible;
  if (/^[“”„‘’].*[“”‘’]$/.test(text)) return `the value is in typographic quotes. Use " or '`;
  return /^\/\/ |^\/\* /.test(text) ? slashes : undefined;
}
