/** The name of the only catalog. Its schemas are the tenants. */
export const catalogName = 'signaldb';
