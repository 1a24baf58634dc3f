import { type CommandOf, done, type Step } from './command.ts';
import type { FlowState } from './state.ts';

/** Records to which object store the catalog belongs, before the store's own record says the same. */
export function bindStore(state: FlowState, { clusterId, generation }: CommandOf<'bind-store'>): Step<void> {
  return [{ ...state, clusterId, storeGeneration: generation }, done(undefined)];
}
