import { deltaSpreadMsMax } from '@signaldb/promql';

/**
 * The result for a sample may depend on other samples up to this far from it: those of other replicas and processes, and
 * later points that cover its time. Selectors of such series read this far beyond their own times.
 */
export const contextMs = deltaSpreadMsMax;
