import { describe, expect, it } from '@jest/globals';
import { readNodes } from './nodes.ts';

describe('readNodes', () => {
  it('reads names and endpoints', () => {
    const nodes = readNodes({ nodes: 'a=grpc://10.0.0.1:8083, b=grpc://b.example.com:8083', node: 'b' }, false);
    expect(nodes?.own).toBe('b');
    expect([...nodes!.endpoints]).toEqual([
      ['a', 'grpc://10.0.0.1:8083'],
      ['b', 'grpc://b.example.com:8083'],
    ]);
    expect(readNodes({ nodes: undefined, node: undefined }, false)).toBeUndefined();
  });

  it.each([
    ['a', 'a', '"a" names no node'],
    ['a=grpc://x', 'a', '"a=grpc://x" names no node'],
    ['a=http://x:1', 'a', 'names no node'],
    ['a=grpc+tls://x:1', 'a', 'It needs TLS: set tls.certFile'],
    ['a=grpc://x:1,a=grpc://y:1', 'a', 'flowctl.nodes names "a" twice'],
    [
      'a=grpc://x:1,b=grpc://y:1',
      'c',
      'flowctl.nodes has no "c", which is this node. Set flowctl.node to one of: a, b',
    ],
  ])('rejects %s on %s', (nodes, node, message) => {
    expect(() => readNodes({ nodes, node }, false)).toThrow(message);
  });
});
