import { z } from 'zod';
import { nanoseconds } from '../values.ts';

/** A range of times in nanoseconds since 1970. */
export const times = { start: nanoseconds.optional(), end: nanoseconds.optional() };

/** A router's settings limit what a client may ask for; a querier does what the ticket says. */
export const limit = z.number().int().positive();
