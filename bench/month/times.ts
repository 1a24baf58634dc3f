/** In seconds. */
export const hour = 3600;
export const day = 24 * hour;

/** Unix times in seconds. */
export interface Range {
  readonly start: number;
  readonly end: number;
}
