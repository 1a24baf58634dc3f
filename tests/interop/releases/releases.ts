/** A released commit of this repository. */
export interface Release {
  readonly commit: string;
  readonly tenants: readonly string[];
  /** Flags that every later release has to accept too. */
  readonly flags: readonly string[];
  /** Whether it has Loki's push, remote write and pipelines. */
  readonly hasPipelines?: boolean;
  readonly hasRules?: boolean;
  /** Whether it has the formats of stored-formats.ts. */
  readonly hasDashboards?: boolean;
  /** Whether it has the formats of bucket-formats.ts and directory-formats.ts. */
  readonly hasBackups?: boolean;
  /** Whether it has the formats of indexed-formats.ts and cluster-formats.ts. It then stores no bundles. */
  readonly hasRollUps?: boolean;
  /** Whether it has the formats of flood-formats.ts. */
  readonly hasDropRules?: boolean;
}

/** All earlier releases, oldest first. Their data has to work with this code. */
export const releases: readonly Release[] = [
  {
    commit: '9af3391',
    tenants: ['shop', 'dropped', 'set-aside'],
    flags: ['--querier-search-limit-max=500', '--querier-tags-limit-max=500'],
  },
  { commit: 'b521aa90', tenants: ['shop'], flags: [] },
  { commit: '92eeb4f4', tenants: ['shop'], flags: [], hasPipelines: true },
  { commit: '06d409b5', tenants: ['shop'], flags: [], hasPipelines: true, hasRules: true },
  { commit: 'efa3e3b4', tenants: ['shop'], flags: [], hasPipelines: true, hasRules: true, hasDashboards: true },
  {
    commit: '9e9241af',
    tenants: ['shop'],
    flags: [],
    hasPipelines: true,
    hasRules: true,
    hasDashboards: true,
    hasBackups: true,
  },
  {
    commit: '2cff36d7',
    tenants: ['shop'],
    flags: [],
    hasPipelines: true,
    hasRules: true,
    hasDashboards: true,
    hasBackups: true,
    hasRollUps: true,
  },
  {
    commit: 'd37ab861',
    tenants: ['shop'],
    flags: [],
    hasPipelines: true,
    hasRules: true,
    hasDashboards: true,
    hasBackups: true,
    hasRollUps: true,
    hasDropRules: true,
  },
];

/** The releases whose code runs in the short form of a suite: the first and the last. */
export const shortReleases: readonly Release[] = [releases[0]!, releases.at(-1)!];
