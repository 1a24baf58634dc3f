import { z } from 'zod';
import { defineAction } from '../action.ts';
import type { Content } from '../message.ts';

/** The number of tables in one request of `currentVersions`. */
export const versionedTablesMax = 16;

/** What a querier asks the control plane at the end of a read barrier. */
export const currentVersions = defineAction({
  type: 'current_versions',
  description: "Returns the revision of the cluster's state, and the metadata files of some tables.",
  request: z.object({ tenant: z.string(), tables: z.array(z.string()).max(versionedTablesMax) }),
  result: z.object({
    revision: z.number(),
    /** The location is null if the table doesn't exist. A table that can't be loaded is left out. */
    tables: z.array(z.object({ name: z.string(), location: z.string().nullable() })),
  }),
});

/** The tables that a query reads. */
export type VersionsRequest = Content<typeof currentVersions.request>;

/** Each part was current at some moment during the call. */
export type Versions = Content<typeof currentVersions.result>;
