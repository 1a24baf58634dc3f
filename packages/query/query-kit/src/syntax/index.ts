export { parserLimits } from './limits.ts';
export { positionIn, Scanner, type Syntax, type Token, unescapeString } from './scanner.ts';
export { joinBalanced, parseSelectors, TokenStream } from './token-stream.ts';
