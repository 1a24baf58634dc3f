/** On an overloaded machine, a writer may stall for longer than queries wait by default. */
export const patientQueries = '--querier-log-move-wait-ms-max=30000';

/** A stall doesn't end these leases. They suit the single process, where no service has to replace another. */
export const longLeases = '--flowctl-lease-ms=60s';
