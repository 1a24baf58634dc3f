import { expect, it } from '@jest/globals';
import { statistics } from './statistics.ts';

const times = [1738371390.426, 1738371361.511, 1738371390.198];
/** Computed with rational numbers. */
const exactVariance = 184.3414657484131;
/** The distance between two neighbouring floats of that size. */
const resolution = 2 ** -22;

it.each(['012', '021', '102', '120', '201', '210'])(
  'the standard deviation of Unix times is as precise as they are, in the order %s',
  (order) => {
    const values = Float64Array.from(order, (index) => times[Number(index)]!);
    expect(Math.abs(statistics.stddev(values, 0, 3) - Math.sqrt(exactVariance))).toBeLessThan(resolution / 2);
  },
);
