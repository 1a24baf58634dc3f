/**
 * Identifies a table among the present and past tables of all tenants. A user's table keeps its key when it is renamed.
 */
export const tableKey = (tenant: string, name: string, uuid: string | undefined): string =>
  uuid === undefined ? `${tenant}/${name}` : `${tenant}//${uuid}`;
