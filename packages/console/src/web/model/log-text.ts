// Log lines as people read them.

import { literalPattern } from './queries.ts';

// biome-ignore lint/suspicious/noControlCharactersInRegex: a terminal's commands begin with the escape character
const terminalCommand = /\x1b\[[\d;?]*[a-zA-Z]/g;
const indentedCharsMax = 50_000;
const indentsMax = 12;

export const withoutColors = (text: string): string => text.replace(terminalCommand, '');

/** Gives each member of a JSON object its own line. Only spaces change, so large numbers and repeated keys stay. */
export function indented(text: string): string {
  if (!text.startsWith('{') || text.length > indentedCharsMax) return text;
  try {
    JSON.parse(text);
  } catch {
    return text;
  }
  let depth = 0;
  const newLine = (change: number) => {
    depth += change;
    return `\n${'  '.repeat(Math.min(depth, indentsMax))}`;
  };
  return text.replace(/"(?:\\.|[^"\\])*"|\{\}|\[\]|[{}[\],:]|\s+/g, (token) => {
    if (token === '{' || token === '[') return token + newLine(1);
    if (token === '}' || token === ']') return newLine(-1) + token;
    if (token === ',') return token + newLine(0);
    return token === ':' ? ': ' : token.trim();
  });
}

/** Splits a text at the words of a search. The parts with an odd index are the words. */
export function splitAtWords(text: string, words: readonly string[]): string[] {
  return words.length === 0 ? [text] : text.split(new RegExp(`(${words.map(literalPattern).join('|')})`, 'i'));
}
