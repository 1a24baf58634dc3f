import { expect, it } from '@jest/globals';
import { WindowScans } from './window-scans.ts';

function open() {
  const events: unknown[] = [];
  async function* scan(columns: readonly string[]) {
    try {
      yield `SELECT ${columns}`;
    } finally {
      events.push('released');
    }
  }
  const columns = ['a', 'b'].map((name) => ({ name, type: 'INTEGER' }));
  const scans = new WindowScans([{ name: 't', rows: 1, columns, scan }]);
  const ask = (request: object = {}) =>
    scans.handle({ type: 'next-window', scan: { id: 1, table: 0, columns: [1], ...request } }, (sql) =>
      events.push(sql),
    );
  return { events, scans, ask };
}

it('releases the window of a scan when its query ends', async () => {
  const { events, scans, ask } = open();
  await ask();
  scans.close();
  await new Promise(setImmediate);
  expect(events).toEqual(['SELECT b', 'released']);
});

it.each([{ table: 1 }, { table: 'length' }, { columns: [2] }, { columns: ['a'] }])('rejects %j', async (request) => {
  await expect(open().ask(request)).rejects.toThrow('invalid request for a window');
});

it('serves one request at a time', async () => {
  const { ask } = open();
  await expect(Promise.all([ask(), ask()])).rejects.toThrow('invalid request for a window');
});

it('limits the number of open scans', async () => {
  const { ask } = open();
  for (let id = 0; id < 256; id++) await ask({ id });
  await expect(ask({ id: 256 })).rejects.toThrow('more than 256 places');
});
