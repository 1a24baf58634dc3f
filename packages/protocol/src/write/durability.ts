/** The durability levels, from the weakest to the strongest. An acknowledgement names one of them. */
export const durabilityLevels = ['memory', 'disk', 'replicated', 'object_storage', 'iceberg_committed'] as const;
export type DurabilityLevel = (typeof durabilityLevels)[number];
