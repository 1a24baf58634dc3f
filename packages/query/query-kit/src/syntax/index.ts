export { parserLimits } from './limits.ts';
export { positionIn, Scanner, type Syntax, type Token, unescapeString } from './scanner.ts';
export { joinBalanced, TokenStream } from './token-stream.ts';
