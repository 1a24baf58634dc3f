// The loops over the bytes of lines, in AssemblyScript (https://www.assemblyscript.org). `npm run gen` compiles them to
// WebAssembly with SIMD, and ../src/scan calls them.
import { signFields } from './fields';
import { signJson } from './json';
import { signLogfmt } from './logfmt';
import { codesAt, linesAt } from './memory';
import { signPattern } from './pattern';
import { beginLines, countCodes, endLine } from './signature';

export {
  codesAt,
  entriesAt,
  fieldsAt,
  fieldsMax,
  lastBytesAt,
  linesAt,
  linesMax,
  measuresAt,
  measuresMax,
  needleBytesMax,
  needlesAt,
  textAt,
  textBytesMax,
} from './memory';
export { findNeedle } from './search';
export { hashOfKey, parent, plain, unused } from './signature';

function signLine(parser: i32, start: usize, end: usize, fields: usize): bool {
  if (parser === 0) return signJson(start, end);
  if (parser === 1) return signLogfmt(start, end);
  return parser === 2 ? signPattern(start, end, fields) : signFields(start, end);
}

/** Writes the codes and measures of some lines. Returns the greatest code. */
export function signLines(parser: i32, fields: usize, lines: usize): usize {
  beginLines(fields);
  for (let line: usize = 0; line < lines; line++) {
    const start = <usize>load<u32>(linesAt + 8 * line);
    const end = <usize>load<u32>(linesAt + 8 * line, 4);
    store<u16>(codesAt + 2 * line, endLine(signLine(parser, start, end, fields)));
  }
  return countCodes();
}
