import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import type { FlightAction } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import { listSqlTenants, ticketMessage } from '@signaldb/protocol';
import { tracesOf } from '../testing/spans.ts';
import { TestQuerier } from '../testing/test-querier.ts';
import { TestWorld } from '../testing/test-world.ts';

const failing = (code: Status) => ({
  doAction(): never {
    throw new GrpcError(code, 'no');
  },
});

it('is not ready until it has started SQL for the tenants that use it in another querier', async () => {
  const world = await TestWorld.open();
  const old = new TestQuerier(world, {}, join(world.dir, 'old'));
  const replacement = new TestQuerier(world);
  const { engine, logger } = replacement;
  const errors: unknown[] = [];
  logger.debug = (fields: unknown) => void errors.push(fields);
  const { signal } = new AbortController();
  try {
    await world.write('traces', tracesOf([{ trace: 'a', id: '1' }]));
    await world.commit();
    await engine.startSql([old], signal);
    expect(await replacement.call(listSqlTenants, { allTenants: true })).toEqual([]);

    await old.sql('SELECT 1');
    await old.sql('SELECT 1', { tenant: 'shop' });
    await engine.startSql([failing(Status.UNIMPLEMENTED)], signal);
    expect(await replacement.call(listSqlTenants, { allTenants: true })).toEqual([]);

    let calls = 0;
    const late = {
      doAction: (action: FlightAction) => (calls++ === 0 ? failing(Status.UNAVAILABLE) : old).doAction(action),
    };
    const started = engine.startSql([replacement, late], signal);
    expect(await engine.probes.tables.check()).toBe('the first SQL query is running');
    await started;
    expect(await engine.probes.tables.check()).toBeUndefined();
    expect(await replacement.call(listSqlTenants, { allTenants: true })).toEqual([
      { tenant: 'default' },
      { tenant: 'shop' },
    ]);
    expect(errors).toEqual([]);

    const body = ticketMessage.encode({ kind: 'sql', tenant: 'shop', sql: 'SELECT 1' });
    const results = old.doAction({ type: listSqlTenants.type, body });
    await expect(results[Symbol.asyncIterator]().next()).rejects.toThrow('all_tenants');
  } finally {
    await Promise.all([engine.close(), old.engine.close()]);
    await world.close();
  }
});
