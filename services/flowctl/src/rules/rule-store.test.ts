import { expect, it } from '@jest/globals';
import { ruleLimits } from '@signaldb/protocol';
import { reduce } from '../state/reduce.ts';
import { initialState } from '../state/state.ts';
import { createRuleStore } from './rule-store.ts';

const group = { tenant: 't', source: 'file', namespace: 'a', name: 'x', definition: '{}', rules: 1 };
const removal = { tenant: 't', remove: [{ source: 'file', namespace: 'a' }], put: [] };

/** A store whose only group has alerts, and was just deleted. */
async function deleted() {
  let state = initialState;
  const clock = { nowMs: 7 };
  const store = createRuleStore(
    {
      read: async () => state,
      async propose(command) {
        const [next, outcome] = reduce(state, command);
        state = next;
        return outcome;
      },
    },
    () => clock.nowMs,
  );
  const put = (...groups: (typeof group)[]) => store.change({ tenant: 't', remove: [], put: groups });
  await put(group);
  const { epoch } = await store.claim(group);
  const { definition, rules, ...key } = group;
  const save = (checkpoint: string) => store.save({ ...key, epoch, checkpoint, aliveAtMs: 1 });
  await save('alerts');
  expect(await store.change(removal)).toBe(1);
  return { store, clock, put, save, all: () => store.list('t', { withDeleted: true }) };
}

it('hides a deleted group, and gives it its alerts back if it returns', async () => {
  const { store, put, all } = await deleted();
  expect([await store.list(), await store.list('t'), await store.change(removal)]).toEqual([[], [], 0]);
  expect(await all()).toMatchObject([{ deletedAtMs: 7, rules: 0 }]);
  await put(group);
  expect(await store.list('t')).toMatchObject([{ definition: '{}', checkpoint: 'alerts' }]);
});

it.each([false, true])(
  'removes a tombstone with an empty checkpoint, unless it has returned: %s',
  async (hasReturned) => {
    const { put, save, all } = await deleted();
    if (hasReturned) await put(group);
    await save('');
    expect(await all()).toHaveLength(Number(hasReturned));
  },
);

it('removes a tombstone that is old', async () => {
  const { clock, put, all } = await deleted();
  clock.nowMs += 26 * 3_600_000;
  await put();
  expect(await all()).toEqual([]);
});

it('removes a tombstone whose room the tenant needs', async () => {
  const { put, all } = await deleted();
  await put(...Array.from({ length: ruleLimits.groups }, (_, i) => ({ ...group, name: `${i}` })));
  expect(await all()).toHaveLength(ruleLimits.groups);
});
