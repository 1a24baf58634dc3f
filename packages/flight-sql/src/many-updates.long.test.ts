import { expect, it } from '@jest/globals';
import { addFlightService, connectFlight } from '@signaldb/flight';
import { createGrpcServer } from '@signaldb/grpc';
import { createFlightSqlClient } from './client/create-client.ts';
import { createFlightSqlService } from './server/service.ts';
import { toyHandlers } from './testing/toy-handlers.ts';

it('takes thousands of short updates over one connection', async () => {
  let updates = 0;
  const server = createGrpcServer();
  addFlightService(
    server,
    createFlightSqlService({
      ...toyHandlers().handlers,
      update: async () => {
        updates++;
        return 1;
      },
    }),
  );
  const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
  const client = connectFlight(`grpc://127.0.0.1:${port}`);
  const sql = createFlightSqlClient(client);
  const caller = async () => {
    for (let i = 0; i < 150; i++) expect(await sql.update('TOUCH')).toBe(1);
  };
  await Promise.all(Array.from({ length: 16 }, caller));
  expect(updates).toBe(16 * 150);
  await client.close();
  await server.close({ graceMs: 0 });
});
