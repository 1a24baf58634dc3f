import type { SignalName } from '@signaldb/tables';
import { LogDecoder } from './log-decoder.ts';
import { MetricDecoder } from './metric-decoder.ts';
import type { SignalDecoder } from './signal-decoder.ts';
import type { TableBuilder } from './table-builder.ts';
import { TraceDecoder } from './trace-decoder.ts';

/** The decoder of each signal. It gets a builder for each of the signal's tables, in the same order. */
export const decoders: Readonly<Record<SignalName, new (tables: readonly TableBuilder[]) => SignalDecoder>> = {
  traces: TraceDecoder,
  logs: LogDecoder,
  metrics: MetricDecoder,
};
