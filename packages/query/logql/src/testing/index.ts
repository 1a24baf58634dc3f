export { randomLine, randomLogQuery, randomMetricQuery, seededRandom } from './random-logs.ts';
export { referenceMetric, referenceSearch, traceIdOf } from './reference.ts';
