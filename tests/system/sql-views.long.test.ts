// Views that SQL creates, in the whole system.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { connectFlight } from '@signaldb/flight';
import { createFlightSqlClient } from '@signaldb/flight-sql';
import { startCluster } from './cluster.ts';

it('are read with the rows that are there now, replaced and dropped', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'signaldb-views-'));
  const cluster = await startCluster({ dir, processes: 'one', ports: 'free', isPatient: true, store: 'local' });
  const flight = connectFlight(`grpc://127.0.0.1:${cluster.ports.routerFlight}`);
  const client = createFlightSqlClient(flight);
  const rows = async (sql: string) => {
    const found: unknown[][] = [];
    for await (const batch of await client.query(sql)) for (const row of batch) found.push(Object.values(row.toJSON()));
    return found;
  };
  try {
    await cluster.ready();
    expect(await client.update('CREATE VIEW one AS SELECT 1 AS n')).toBe(0);
    await client.update('CREATE TABLE items (id INTEGER PRIMARY KEY, price DECIMAL(9, 2))');
    await client.update('CREATE VIEW cheap (item, price) AS SELECT * FROM default.items WHERE price < 10');
    await client.update('INSERT INTO items VALUES (1, 5), (2, 20)');
    expect(await rows('SELECT item FROM cheap JOIN one ON n = item')).toEqual([[1]]);
    await client.update('UPDATE items SET price = 6 WHERE id = 2');
    expect(await rows('SELECT item FROM default.cheap ORDER BY 1')).toEqual([[1], [2]]);
    expect(
      await rows("SELECT column_name, data_type FROM information_schema.columns WHERE table_name = 'cheap'"),
    ).toEqual([
      ['item', 'INTEGER'],
      ['price', 'DECIMAL(9, 2)'],
    ]);
    await expect(client.update('CREATE OR REPLACE VIEW one AS SELECT item AS n FROM cheap, one')).rejects.toThrow(
      /reads itself: one → one/,
    );
    await client.update('CREATE OR REPLACE VIEW one AS SELECT 2 AS n');
    expect(await rows('SELECT item FROM cheap JOIN one ON n = item')).toEqual([[2]]);
    await client.update('DROP VIEW one');
    await expect(rows('SELECT * FROM one')).rejects.toThrow(/there is no table one/);
  } finally {
    await flight.close();
    await cluster.stop();
    rmSync(dir, { recursive: true, force: true });
  }
});
