import { type RowGroup, withConstants } from '@signaldb/columns';
import { tenantLabel } from './sources.ts';

/** The rows with the stream label `__tenant_id__`, as a query of several tenants sees them. */
export function withTenantLabel(rows: RowGroup, tenant: string): RowGroup {
  // What is derived from the labels differs from that of the plain rows.
  const prefix = 'with tenant\0';
  return {
    ...withConstants(rows, new Map([[tenantLabel, tenant]])),
    readPages: async (...request) => rows.readPages?.(...request),
    derived: (key, make) => rows.derived(prefix + key, make),
    known: (key) => rows.known(prefix + key),
  };
}
