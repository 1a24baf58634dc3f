import { describe, expect, it } from '@jest/globals';
import { ticketMessage } from './ticket.ts';

const parse = (value: unknown) => ticketMessage.parse(Buffer.from(JSON.stringify(value)));

describe('a ticket', () => {
  it('has times in nanoseconds', () => {
    const json = { kind: 'trace', tenant: 't', trace_id: 'AB', start: '1767225600000000001' };
    const ticket = { kind: 'trace', tenant: 't', traceId: 'AB', start: 1767225600000000001n } as const;
    expect(parse(json)).toEqual(ticket);
    expect(JSON.parse(Buffer.from(ticketMessage.encode(ticket)).toString())).toEqual(json);
  });

  it('keeps the stamp of an imported file, which tells it from an earlier file of its name', () => {
    const files = [{ source: { kind: 'object', uri: 's3://b/import.parquet', stamp: '7 100' }, rows: 1, bytes: 100 }];
    const ticket = parse({ kind: 'share', tenant: 't', sql: 'FROM logs', table: 'logs', columns: [], files });
    expect(ticketMessage.parse(ticketMessage.encode(ticket))).toMatchObject({ files });
  });

  it.each<[unknown, RegExp]>([
    [null, /invalid ticket: expected record/],
    [{}, /kind/],
    [{ kind: 'drop', tenant: 't' }, /kind/],
    [{ kind: 'trace', trace_id: 'ab' }, /tenant/],
    [{ kind: 'trace', tenant: '../x', trace_id: 'ab' }, /tenant: must have/],
    [{ kind: 'trace', tenant: 't', trace_id: 'xyz' }, /trace_id: must be 1 to 32 hexadecimal digits/],
    [{ kind: 'trace', tenant: 't', trace_id: "ab' OR '1'='1" }, /trace_id/],
    [{ kind: 'trace', tenant: 't', trace_id: 'a'.repeat(33) }, /trace_id/],
    [{ kind: 'search', tenant: 't', start: 5 }, /start/],
    [{ kind: 'search', tenant: 't', start: '1e9' }, /start: must be a decimal string/],
    [{ kind: 'search', tenant: 't', limit: 0, spss: 3 }, /limit/],
    [{ kind: 'search', tenant: 't', limit: 20 }, /spss/],
    [{ kind: 'search', tenant: 't', tags: { a: 1 }, limit: 1, spss: 1 }, /tags.a/],
    [{ kind: 'sql', tenant: 't' }, /sql/],
    [{ kind: 'tag_values', tenant: 't', tag: '' }, /tag/],
  ])('is rejected: %j', (ticket, message) => {
    expect(() => parse(ticket)).toThrow(message);
  });
});
