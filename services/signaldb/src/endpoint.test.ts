import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it } from '@jest/globals';
import { send } from './endpoint.ts';

it('names the address of a redirect, without its query', async () => {
  await using server = createServer((_, response) => response.writeHead(308, { location: '/new?key=1' }).end());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  await expect(send({ url }, 'url', '/api/sql', {})).rejects.toThrow(`${url} redirects to ${url}/new; give`);
});
