// The signature of a line for `pattern`. Field 0 is the first literal, and each further one a capture and the literal after it.
import { fieldsAt } from './memory';
import { findNeedle, hasNeedle } from './search';
import { addField, roleAt, unused } from './signature';

export function signPattern(start: usize, end: usize, fields: usize): bool {
  let at = start + load<u32>(fieldsAt);
  if (start === end || at > end || !hasNeedle(start, 0, at - start)) return true;
  for (let field: usize = 1; field < fields; field++) {
    const length = <usize>load<u32>(fieldsAt + 8 * field);
    const found: usize = length === 0 ? 0 : findNeedle(at, end, field, length);
    if (roleAt(field) !== unused) addField(roleAt(field), at, at, found === 0 ? end : found);
    if (found === 0) break;
    at = found + length;
  }
  return true;
}
