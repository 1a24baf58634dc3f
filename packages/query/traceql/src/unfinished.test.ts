import { describe, expect, it } from '@jest/globals';
import { formatExpression, parseUnfinished } from './index.ts';

describe('what is known of the spans that an unfinished query is about', () => {
  it.each([
    ['{ resource.a = "eu" && span.http.', 'resource.a = "eu"'],
    ['{ .a = 1 && .b = 2 && ', '.a = 1 && .b = 2'],
    ['{ .a = 1 && .b = "unfin', '.a = 1'],
    ['{ .a = 1 && (.b = 2 || .c', '.a = 1'],
    ['{ .a = 1 && (.b = 2 || .c = 3) && .', '.a = 1 && (.b = 2 || .c = 3)'],
    ['{ .a = 1 && (.b = 2 && .c', '.a = 1'],
    ['{ .a = 1 && name > 3 }', '.a = 1'],
    ['{ .a = 1 && name > 3 && ', '.a = 1'],
    ['{', undefined],
    ['', undefined],
    ['{}', undefined],
    ['{ .a = 1 || .b = 2 }', '.a = 1 || .b = 2'],
    ['{ .a = 1 || .b = ', undefined],
    ['{ .a = 1 } >> { .b = 2 && span.', '.b = 2'],
    ['{ .a = 1 } >> { .b = 2 } | select(', '.a = 1 || .b = 2'],
    ['{ .a = 1 } && {} | by(', undefined],
    ['{ .a = 1 } | compare({ .b = 2 && .', '.b = 2'],
    ['{ .a = nil && .', '!(.a != nil)'],
    ['{ .a =~ "(" && .b = 1 && .', '.b = 1'],
    ['({ parent.a = 1 } | count() > 1) && { nestedSetParent < 0 && .', '!(span:parentID != nil)'],
    ['{ .a = 1 } | rate() by(', '.a = 1'],
    ['{ .a = 1 && /* x', '.a = 1'],
    ['{ .e = "p" && .s = }', '.e = "p"'],
    ['{ .a && .b = ', '.a = true'],
    ['{ .a && .b }', '.a = true'],
    ['{ .a }', undefined],
    ['{ .a\n = 1 && .b = "x', '.a = 1'],
  ])('%s', (text, expected) => {
    const condition = parseUnfinished(text);
    expect(condition && formatExpression(condition)).toBe(expected);
  });
});
