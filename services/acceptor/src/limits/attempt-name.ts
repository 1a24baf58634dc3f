// Limits remember what they have rejected of a request by position, which is valid only after the same drop rules. So
// the name of such a decision is the request's identity, followed by the rules that have dropped some of its rows.

/** Without rules, it is the identity. */
export const attemptName = (identity: string, ruleIds: readonly string[]): string =>
  [identity, ...ruleIds.toSorted()].join('~');

/** What all attempts of a request have in common. */
export const identityIn = (name: string): string => name.split('~', 1)[0]!;

/** The drop rules that a retry has to apply to have the same rows. */
export const ruleIdsIn = (name: string): string[] => name.split('~').slice(1);
