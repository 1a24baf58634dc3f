import { expect, it } from '@jest/globals';
import { withMemberIds } from './config.ts';

const listed = { cluster_id: 'c', data_dir: 'd', node_endpoints: ['a:1', '[::1]:2'] };

it('a list of host:port names the members, and the transport names this one', () => {
  expect(withMemberIds(listed, 'grpc://a:1')).toMatchObject({
    node_id: 'a:1',
    node_endpoints: { 'a:1': 'grpc://a:1', '[::1]:2': 'grpc://[::1]:2' },
  });
  expect(withMemberIds({ ...listed, node_id: 'a:1', enable_ssl: true }).node_endpoints['a:1']).toBe('grpc+tls://a:1');
});

it('a list must have this member, and each member once', () => {
  expect(() => withMemberIds(listed, 'grpc://0.0.0.0:1')).toThrow('Set node_id');
  expect(() => withMemberIds({ ...listed, node_endpoints: ['a:1', 'grpc://a:1'] }, 'a:1')).toThrow('twice');
});
