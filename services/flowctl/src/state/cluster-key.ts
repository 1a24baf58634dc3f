import { type CommandOf, done, type Step } from './command.ts';
import type { FlowState } from './state.ts';

/** Returns the key that is valid from now on. An existing key stays. */
export function makeClusterKey(state: FlowState, { key }: CommandOf<'make-cluster-key'>): Step<string> {
  return state.clusterKey ? [state, done(state.clusterKey)] : [{ ...state, clusterKey: key }, done(key)];
}
