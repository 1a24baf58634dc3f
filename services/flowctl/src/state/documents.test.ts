import { expect, it } from '@jest/globals';
import { documentLimits } from '@signaldb/protocol';
import { reduce } from './reduce.ts';
import { type FlowState, initialState } from './state.ts';
import { stateFromJson, stateToJson } from './state-json.ts';

const change = (state: FlowState, fields: object, atMs = 0) =>
  reduce(state, { type: 'change-document', atMs, change: { tenant: 't', kind: 'search', id: 'a', ...fields } });

it('keeps documents through a snapshot, which has their key only while there are some', () => {
  const [state] = change(stateFromJson(stateToJson(initialState)), { json: '1', owner: 'shop' });
  expect([...stateFromJson(stateToJson(state)).documents.values()]).toMatchObject([{ json: '1', owner: 'shop' }]);
  expect(stateToJson(change(state, {})[0])).not.toContain('documents');
});

it('limits each owner by itself, and frees the room of expired documents', () => {
  const large = { json: 'x'.repeat(20_000), owner: 'shop', expiresAtMs: 10 };
  let state = initialState;
  for (let id = 0; id < 30; id++) [state] = change(state, { ...large, id: String(id) });
  expect(state.documents.size).toBe(26);
  expect(change(state, large)[1]).toMatchObject({ code: 'FAILED_PRECONDITION' });
  expect(change(state, { ...large, owner: 'bank' })[0].documents.size).toBe(27);
  expect(change(state, { ...large, expiresAtMs: 20 }, 10)[0].documents.size).toBe(1);
});

it('limits a tenant, however many owners it has', () => {
  let state = initialState;
  for (let id = 0; id < 200; id++) [state] = change(state, { json: 'x'.repeat(20_000), id: `${id}`, owner: `${id}` });
  expect(state.documents.size).toBe(156);
});

function fitsBeside(count: number, fields: object): boolean {
  const others = Array.from({ length: count }, (_, i) => ({
    tenant: 't',
    kind: 'search',
    id: `${i}`,
    json: '',
    ...fields,
  }));
  return change({ ...initialState, documents: new Map(others.map((one) => [one.id, one])) }, { json: '' })[1].ok;
}

it.each([
  [999, {}, true],
  [1000, {}, false],
  [1000, { owner: 'bank' }, true],
  [1000, { tenant: 'other' }, true],
  [1000, { kind: 'silence' }, true],
])('beside %i documents with %j, another one fits: %s', (count, fields, fits) => {
  expect(fitsBeside(count, fields)).toBe(fits);
});

it.each([
  ['ownerChars', {}],
  ['tenantChars', { owner: 'bank' }],
  ['kindChars', { tenant: 'other' }],
] as const)('documents may fill %s, but not exceed it', (limit, fields) => {
  const room = documentLimits[limit] - 2 * 128;
  expect([room, room + 1].map((chars) => fitsBeside(1, { ...fields, json: 'x'.repeat(chars) }))).toEqual([true, false]);
});
