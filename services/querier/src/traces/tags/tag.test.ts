import { describe, expect, it } from '@jest/globals';
import { parseTag } from './tag.ts';

describe('parseTag', () => {
  it.each([
    ['span.http.method', { kind: 'attribute', scope: 'span', name: 'http.method' }],
    ['resource.service.name', { kind: 'attribute', scope: 'resource', name: 'service.name' }],
    ['.x', { kind: 'attribute', scope: 'any', name: 'x' }],
    ['x.y', { kind: 'attribute', scope: 'any', name: 'x.y' }],
    ['span."a b"', { kind: 'attribute', scope: 'span', name: 'a b' }],
    ['."q\\"uote"', { kind: 'attribute', scope: 'any', name: 'q"uote' }],
    ['."nul\\x00 \\u00e9\\n"', { kind: 'attribute', scope: 'any', name: 'nul\0 é\n' }],
    ['."a"b"', { kind: 'attribute', scope: 'any', name: '"a"b"' }],
    ['event.exception.type', { kind: 'attribute', scope: 'event', name: 'exception.type' }],
    ['link.kind', { kind: 'attribute', scope: 'link', name: 'kind' }],
    ['instrumentation.lang', { kind: 'attribute', scope: 'instrumentation', name: 'lang' }],
    ['name', { kind: 'field', name: 'span:name' }],
    ['rootServiceName', { kind: 'field', name: 'trace:rootService' }],
    ['duration', { kind: 'field', name: 'span:duration' }],
    ['.duration', { kind: 'attribute', scope: 'any', name: 'duration' }],
    ['root.name', { kind: 'field', name: 'trace:rootName' }],
    ['event:name', { kind: 'field', name: 'event:name' }],
    ['constructor', { kind: 'attribute', scope: 'any', name: 'constructor' }],
    ['spanner', { kind: 'attribute', scope: 'any', name: 'spanner' }],
  ])('%s', (text, tag) => {
    expect(parseTag(text)).toEqual(tag);
  });
});
