import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { openDatabase } from './index.ts';

const endless = 'SELECT sum(a.range * b.range) FROM range(10000000) a, range(1000000) b';

it('stops a query that was aborted before DuckDB had started it', async () => {
  await using database = openDatabase({ threads: 2 });
  const connection = database.connect();
  const abort = new AbortController();
  // Parameters are read after the statement is prepared, and before it starts.
  const params = Object.defineProperty([0], 0, {
    get() {
      abort.abort(new Error('cancelled'));
      return 1;
    },
  });
  await expect(connection.query(`${endless} WHERE a.range > ?`, { params, signal: abort.signal })).rejects.toThrow(
    'cancelled',
  );
  await sleep(50); // One of DuckDB's threads takes the task, unless it was interrupted.
  await connection.close();
});

it('tells a query that was closed before DuckDB had started it why it ends', async () => {
  await using database = openDatabase({ threads: 2 });
  const connection = database.connect();
  const params = Object.defineProperty([0], 0, {
    get() {
      void connection.close();
      return 1;
    },
  });
  await expect(connection.query(`${endless} WHERE a.range > ?`, { params })).rejects.toMatchObject({ kind: 'Closed' });
});
