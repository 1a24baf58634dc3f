import type { ServiceInfo } from '@signaldb/protocol';
import { createMembership, type Membership, type MembershipOptions } from '../membership.ts';

/** Registers a service at once. */
export function joinCluster(
  options: MembershipOptions & { info: ServiceInfo; metrics?: () => Record<string, number> },
): Membership {
  const membership = createMembership(options);
  membership.join(options);
  return membership;
}
