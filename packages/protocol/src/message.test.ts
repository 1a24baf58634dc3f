import { describe, expect, it } from '@jest/globals';
import { Status } from '@signaldb/grpc';
import { z } from 'zod';
import { answerMessage, clientMessage, fields, requestMessage, variants } from './message.ts';
import { nanoseconds, tenantName } from './values.ts';

const part = fields({ rowCount: z.number(), at: nanoseconds.optional() });
const shape = fields({ tenant: tenantName, firstPart: part.optional(), byTableName: z.record(z.string(), part) });
const message = requestMessage('test request', shape);
const text = (bytes: Uint8Array) => Buffer.from(bytes).toString();
const bytes = (json: unknown) => Buffer.from(typeof json === 'string' ? json : JSON.stringify(json));

describe('a message of a client', () => {
  const names = clientMessage('names', fields({ names: z.array(z.string()) }));

  it('may be large', () => {
    expect(names.parse(bytes({ names: Array(100_000).fill('a') })).names).toHaveLength(100_000);
  });

  it.each([
    ['many values', { names: Array(200_001).fill(1) }, 'it has more than 200000 values'],
    ['values in many lists', { names: [], other: Array(100_001).fill([1]) }, 'it has more than 200000 values'],
    ['a long text', { names: ['a'.repeat(16 << 20)] }, 'of at most 16777216'],
  ])('is rejected with %s', (_what, given, error) => {
    expect(() => names.parse(bytes(given))).toThrow(error);
  });

  it('is rejected before its nested lists are parsed', () => {
    expect(() => names.parse(Buffer.from('['.repeat(300_000)))).toThrow('it has more than 200000 values');
  });

  it('may have any number of brackets and commas in a string', () => {
    const text = '\\"[{,'.repeat(100_000);
    expect(names.parse(bytes({ names: [text] })).names).toEqual([text]);
  });
});

describe('a message', () => {
  const value = { tenant: 'a', firstPart: { rowCount: 1, at: -5n }, byTableName: { my_table: { rowCount: 2 } } };
  const json = { tenant: 'a', first_part: { row_count: 1, at: '-5' }, by_table_name: { my_table: { row_count: 2 } } };

  it('has snake case in JSON and camel case in the code, but keys of maps as they are', () => {
    expect(JSON.parse(text(message.encode(value)))).toEqual(json);
    expect(message.parse(bytes(json))).toEqual(value);
  });

  it('ignores fields that a newer version may send', () => {
    expect(message.parse(bytes({ ...json, newer: 1 }))).toEqual(value);
  });

  it.each<[string, unknown, string]>([
    ['no JSON', '{', "invalid test request: it isn't JSON"],
    ['no UTF-8', Buffer.from([0x22, 0xff, 0x22]), "invalid test request: it isn't JSON"],
    ['no object', [], 'invalid test request: expected record, received array'],
    ['null', null, 'invalid test request: expected record, received null'],
    ['a missing field', { tenant: 'a' }, 'invalid test request: by_table_name: expected record, received undefined'],
    ['a field within another', { ...json, first_part: { row_count: '1' } }, 'first_part.row_count: expected number'],
    ['a hostile tenant', { ...json, tenant: '..' }, 'tenant: must have 1 to 64 of the characters'],
    ['an inherited name', '{"__proto__": {"tenant": "a"}, "by_table_name": {}}', 'tenant: expected string'],
  ])('rejects %s', (_what, given, error) => {
    const sent = given instanceof Uint8Array ? given : bytes(given);
    const refusal = { code: Status.INVALID_ARGUMENT, details: expect.stringContaining(error) };
    expect(() => message.parse(sent)).toThrow(expect.objectContaining(refusal));
  });

  it('is rejected before it is sent, too', () => {
    expect(() => message.encode({ ...value, tenant: 'a/b' })).toThrow('invalid test request: tenant: must have');
  });

  it('that is a response is the mistake of the service that sent it', () => {
    const answer = answerMessage('answer', shape);
    expect(() => answer.parse(bytes({}))).toThrow(expect.objectContaining({ code: Status.INTERNAL }));
  });
});

describe('a message of several forms', () => {
  const forms = requestMessage('choice', variants({ a: fields({ oneField: z.number() }), b: fields({}) }));

  it('has the kind of its form', () => {
    expect(JSON.parse(text(forms.encode({ kind: 'a', oneField: 1 })))).toEqual({ kind: 'a', one_field: 1 });
    expect(forms.parse(bytes({ kind: 'b', one_field: 1 }))).toEqual({ kind: 'b' });
  });

  it.each([
    [{ kind: 'toString' }, 'invalid choice: kind: must be one of a, b'],
    [{}, 'invalid choice: kind: must be one of a, b'],
    [{ kind: 'a', one_field: 'x' }, 'invalid choice: one_field: expected number, received string'],
  ])('rejects %j', (json, error) => {
    expect(() => forms.parse(bytes(json))).toThrow(error);
  });
});
