/** One version in the registry, without its definition. */
export interface SchemaVersion {
  readonly eventType: string;
  readonly version: number;
  readonly fingerprint: string;
  readonly format: string;
  /** The earlier versions whose data a reader of this one can read. */
  readonly compatibleVersions: readonly number[];
  /** Milliseconds since 1970; 0 if the registry has no time for it. */
  readonly registeredAtMs: number;
  /** Only services that read the event type have registered it. It doesn't count as the newest version. */
  readonly readersOnly: boolean;
  /** The first differences from the previous version; empty for the first version. */
  readonly changes: string;
  /** The registered services that support it. */
  readonly serviceIds: readonly string[];
}

/** Two healthy services of which one reads event types that the other sends. Both have schemas for them. */
export interface SchemaConnection {
  readonly senderId: string;
  readonly readerId: string;
  readonly eventTypes: readonly string[];
  /** Why the reader can't read the sender's data; empty if it can. */
  readonly problem: string;
}

/** The timeline of schemas, and the compatibility matrix. */
export interface SchemaOverview {
  readonly versions: readonly SchemaVersion[];
  readonly connections: readonly SchemaConnection[];
}
