import { expect, it } from '@jest/globals';
import { type Fault, type FaultKind, faultKinds, type Target } from './fault.ts';
import { planFaults } from './plan.ts';

const targets: Target[] = ['writer', 'acceptor', 'flowctl', 'router'];
function firstOf(count: number, seed: number, kinds: readonly FaultKind[] = faultKinds): Fault[] {
  const plan = planFaults({ seed, kinds, targets });
  return Array.from({ length: count }, () => plan.next().value);
}

it('plans the same for the same seed', () => {
  expect(firstOf(50, 7)).toEqual(firstOf(50, 7));
  expect(firstOf(50, 8)).not.toEqual(firstOf(50, 7));
});

it('has every kind and target in a long plan, and loses only directories that others have a copy of', () => {
  const plan = firstOf(300, 7);
  expect(new Set(plan.map(({ kind }) => kind))).toEqual(new Set(faultKinds));
  expect(new Set(plan.map(({ target }) => target))).toEqual(new Set(targets));
  const lost = plan.filter(({ kind }) => kind === 'lose' || kind === 'restore');
  expect(lost.every(({ target, isSingle }) => target !== 'flowctl' && isSingle)).toBe(true);
});

it('does only what was asked for, and rejects what is impossible', () => {
  expect(new Set(firstOf(50, 1, ['cut', 'kill']).map(({ kind }) => kind))).toEqual(new Set(['cut', 'kill']));
  expect(() => planFaults({ seed: 1, kinds: ['lose'], targets: ['flowctl'] }).next()).toThrow(/lose/);
});
