import { describe, expect, it } from '@jest/globals';
import { parseSearch } from '../../index.ts';
import { evaluateSearch } from './index.ts';
import { sampleTrace } from './sample-trace.ts';

/** The letters of the found spans, a word for each spanset. */
function found(query: string): string {
  const [trace] = evaluateSearch(parseSearch(query), [sampleTrace]);
  const sets = trace?.spansets.map(({ spans }) =>
    spans
      .map(({ spanId }) => spanId.at(-1)!)
      .toSorted()
      .join(''),
  );
  return sets?.toSorted().join(' ') ?? '';
}

describe('a condition finds spans', () => {
  it.each([
    // every span, none, constants
    ['{}', 'abcde'],
    ['{ true }', 'abcde'],
    ['{ false }', ''],
    ['{ 1 = 1 }', 'abcde'],
    ['{ 1 > 2 }', ''],
    // numbers compare by what they are worth, whatever their type
    ['{ .n = 2 }', 'b'],
    ['{ .n = 2.0 }', 'b'],
    ['{ .n >= 2 }', 'bcd'],
    ['{ .n > 2 && .n < 3 }', 'c'],
    ['{ .n != 1 }', 'bcd'],
    ['{ 2 < .n }', 'cd'],
    ['{ .n = 1ns }', 'a'],
    ['{ -.n = -1 }', 'a'],
    // values of different types don't compare
    ['{ .s = 2 }', ''],
    ['{ .s = "2" }', 'c'],
    ['{ .s != 2 }', ''],
    ['{ .n = "2" }', ''],
    ['{ .cached != "x" }', ''],
    // texts
    ['{ .s > "x" }', 'b'],
    ['{ .s <= "x" }', 'ac'],
    ['{ .s = "" }', ''],
    // truth values
    ['{ .cached }', 'a'],
    ['{ !.cached }', 'bcde'],
    ['{ .cached = false }', 'b'],
    ['{ .cached || .n = 2 }', 'ab'],
    ['{ .missing || .n = 2 }', 'b'],
    // what is missing makes a comparison false
    ['{ .s != "x" }', 'bc'],
    ['{ !(.s = "x") }', 'bcde'],
    ['{ .s = nil }', 'de'],
    ['{ nil != .s }', 'abc'],
    ['{ .missing = .missing }', ''],
    // arrays: some element for =, none for !=
    ['{ .tags = "x" }', 'b'],
    ['{ .tags != "x" }', ''],
    ['{ .tags != "z" }', 'b'],
    ['{ .tags =~ "[xz]" }', 'b'],
    ['{ .tags !~ "[xz]" }', ''],
    ['{ .tags !~ "z" }', 'b'],
    ['{ .codes > 1 }', 'd'],
    ['{ .codes != "x" }', ''],
    ['{ .codes + 1 = 2 }', 'd'],
    // scopes
    ['{ .region = "eu" }', 'ab'],
    ['{ .region = "us" }', 'c'],
    ['{ resource.region != nil }', 'ab'],
    ['{ span.region != nil }', 'c'],
    ['{ span."a b" = "quoted" }', 'a'],
    ['{ instrumentation.language = "go" }', 'a'],
    ['{ instrumentation:name = "lib" && instrumentation:version = "1.0" }', 'a'],
    ['{ instrumentation:name = "" }', 'bcde'],
    ['{ event.message =~ ".*luck" }', 'c'],
    ['{ event:name = "retry" }', 'c'],
    ['{ event:name != "retry" }', ''],
    ['{ event:name = nil }', 'abde'],
    ['{ event:timeSinceStart > 5ms }', 'c'],
    ['{ event.count = 3 }', 'c'],
    ['{ link.kind = "follows" }', 'd'],
    ['{ link:traceID = "FF" && link:spanID = "ee" }', 'd'],
    ['{ resource.service.name != nil }', 'abcd'],
    // built-in fields
    ['{ name = "query" }', 'cd'],
    ['{ duration > 10ms }', 'abc'],
    ['{ span:duration <= .02s }', 'cde'],
    ['{ status = error }', 'c'],
    ['{ status != unset }', 'bc'],
    ['{ kind = client }', 'bcd'],
    ['{ statusMessage = "boom" }', 'c'],
    ['{ statusMessage = "" }', 'abde'],
    ['{ span:id = "A" }', 'a'],
    ['{ span:parentID = "b" }', 'cd'],
    ['{ span:parentID = nil }', 'a'],
    ['{ span:childCount = 2 }', 'b'],
    ['{ span:childCount = 0 }', 'cde'],
    ['{ trace:id = "ABC" }', 'abcde'],
    ['{ rootName = "GET /" && rootServiceName = "shop" }', 'abcde'],
    ['{ traceDuration = 201ms }', 'abcde'],
    ['{ nestedSetParent < 0 }', 'a'],
    ['{ nestedSetParent >= 0 }', 'bcde'],
    ['{ nestedSetParent = 0 }', 'e'],
    ['{ nestedSetLeft = 1 && nestedSetRight = 8 }', 'a'],
    ['{ nestedSetParent = 2 }', 'cd'],
    // the parent's fields
    ['{ parent.service.name != resource.service.name }', 'cd'],
    ['{ parent.n = 1 }', 'b'],
    ['{ parent.resource.region = "eu" }', 'bcd'],
    ['{ parent.span.region = "eu" }', ''],
    ['{ parent.name = "GET /" }', 'b'],
    ['{ parent.duration - duration > 40ms }', 'bd'],
    ['{ parent.span:name = "GET /" }', 'b'],
    ['{ parent.span:id = "b" }', 'cd'],
    ['{ parent.name = nil }', 'ae'],
    // regular expressions match the whole value, line breaks too
    ['{ name =~ "GET" }', ''],
    ['{ name =~ "GET.*" }', 'a'],
    ['{ name =~ "(GET|POST) /.*" }', 'ab'],
    ['{ name =~ "get .*" }', ''],
    ['{ name =~ "(?i)get .*" }', 'a'],
    ['{ name !~ ".*/.*" }', 'cde'],
    ['{ event.message =~ "bad.luck" }', 'c'],
    ['{ .n =~ ".*" }', ''],
    ['{ .s !~ "x" }', 'bc'],
    // arithmetic
    ['{ .n / 100 = 5 }', 'd'],
    ['{ .n * 2 = 5 }', 'c'],
    ['{ .n % 2 = 0 }', 'b'],
    ['{ .n ^ 2 = 4 }', 'b'],
    ['{ .n / 0 = 0 }', ''],
    ['{ duration / traceDuration > .2 }', 'ab'],
    ['{ duration * 2 = 100ms }', 'b'],
    ['{ .n + .s = 2 }', ''],
    // both sides vary
    ['{ .tags = .s }', 'b'],
    ['{ (.n = 1) = .cached }', 'ab'],
  ])('%s', (query, letters) => {
    expect(found(query)).toBe(letters);
  });
});

describe('operators and stages', () => {
  it.each([
    ['{ .n = 1 } && { .n = 2 }', 'ab'],
    ['{ .n = 1 } && { .n = 3 }', ''],
    ['{ .n = 1 } || { .n = 3 }', 'a'],
    ['{ name = "POST /cart" } > { name = "query" }', 'cd'],
    ['{ name = "GET /" } > { name = "query" }', ''],
    ['{ name = "GET /" } >> { name = "query" }', 'cd'],
    ['{ status = error } < {}', 'b'],
    ['{ status = error } << {}', 'ab'],
    ['{ status = error } ~ {}', 'd'],
    ['{} ~ {}', 'cd'],
    ['{ name = "GET /" } !> {}', 'acde'],
    ['{ name = "GET /" } !>> {}', 'ae'],
    ['{} !< {}', 'cde'],
    ['{ status = error } !<< {}', 'cde'],
    ['{} !~ {}', 'abe'],
    ['{ false } !> { .n = 1 }', 'a'],
    ['{ name = "GET /" } &> {}', 'ab'],
    ['{ name = "GET /" } &>> { name = "query" }', 'acd'],
    ['{ status = error } &< {}', 'bc'],
    ['{ status = error } &<< {}', 'abc'],
    ['{ status = error } &~ {}', 'cd'],
    ['({ nestedSetParent < 0 } &>> { status = error }) || ({ nestedSetParent < 0 })', 'ac'],
    ['{ name = "GET /" } > {} > {}', 'cd'],
    // stages
    ['count() > 4', 'abcde'],
    ['{} | count() = 5', 'abcde'],
    ['{ .n > 1 } | count() > 3', ''],
    ['{} | max(duration) = 100ms', 'abcde'],
    ['{ kind = client } | avg(duration) = 25ms', 'bcd'],
    ['{ kind = client } | sum(duration) = 75ms', 'bcd'],
    ['{} | min(.n) = 1', 'abcde'],
    ['{} | max(.missing) != 1', ''],
    ['{} | max(.codes) = 2', 'abcde'],
    ['{} | min(.n) < max(duration)', 'abcde'],
    ['{} | max(duration) - min(duration) > 98ms', 'abcde'],
    ['{} | max(duration) / min(duration) = 100', 'abcde'],
    ['{} | count() / 2 = 2', 'abcde'],
    ['{} | max(parent.duration - duration) = 50ms', 'abcde'],
    ['max(duration) > 50ms | { status = error }', 'c'],
    ['{} | by(resource.service.name)', 'ab cd e'],
    ['{} | by(resource.service.name) | count() > 1', 'ab cd'],
    ['by(name) | count() > 1', 'cd'],
    ['({} | by(resource.service.name))', 'ab cd e'],
    ['(({} | by(resource.service.name)) | count() > 1)', 'ab cd'],
    ['{ .n != nil } | ({} | by(resource.service.name))', 'ab cd'],
    ['{} | by(resource.service.name, name)', 'a b cd e'],
    ['{} | by(duration > 10ms) | count() > 2', 'abc'],
    ['{} | by(resource.service.name) | count() > 1 | coalesce()', 'abcd'],
    ['{} | by(resource.service.name) | { .n > 1 } | count() = 1', 'b'],
    ['{} | { .n > 1 } | { .n < 3 }', 'bc'],
    ['{} | { .n = 1 } && { .n = 2 }', 'ab'],
    ['{} | by(resource.service.name) | { .n = 1 } && { .n = 2 }', 'ab'],
    ['{ kind = client } | { status = error } << {}', 'b'],
    ['({ kind = client } | count() > 2) && ({ nestedSetParent < 0 } | avg(duration) > 1ms)', 'abcd'],
    ['({ kind = client } | count() > 3) && {}', ''],
    ['(by(resource.service.name) | count() > 1) > {}', 'bcd'],
    ['({ kind = client } | count()) > ({ kind = server } | count())', 'abcde'],
    ['{ kind = client } | ({ status = error } | count()) = 1', 'bcd'],
    ['{ .n = 1 } | select(name, .missing)', 'a'],
  ])('%s', (query, letters) => {
    expect(found(query)).toBe(letters);
  });

  it('tells by what a spanset was made and compared', () => {
    const [trace] = evaluateSearch(parseSearch('{} | by(resource.service.name) | max(duration) > 50ms'), [sampleTrace]);
    expect(trace?.spansets.map(({ attributes }) => [...attributes])).toEqual([
      [
        ['by(resource.service.name)', 'shop'],
        ['max(duration)', 100_000_000n],
      ],
    ]);
  });

  it('gives the values of the aggregates', () => {
    const attributesOf = (query: string) =>
      evaluateSearch(parseSearch(query), [sampleTrace]).flatMap(({ spansets }) =>
        spansets.map(({ attributes }) => Object.fromEntries(attributes)),
      );
    expect(attributesOf('{ kind = client } | count() > 0')).toEqual([{ 'count()': 3n }]);
    expect(attributesOf('{} | by(resource.service.name) | count() > 1 | sum(.codes) > 0')).toEqual([
      { 'by(resource.service.name)': 'db', 'count()': 2n, 'sum(.codes)': 3n },
    ]);
  });
});
