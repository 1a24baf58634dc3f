export { unescapeString } from '@signaldb/codecs/go-string';
export { parserLimits } from './limits.ts';
export { positionIn, Scanner, type Syntax, type Token } from './scanner.ts';
export { joinBalanced, parseSelectors, TokenStream } from './token-stream.ts';
