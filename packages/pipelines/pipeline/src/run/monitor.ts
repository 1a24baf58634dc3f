import type { ArrowMeter } from '@signaldb/cluster';
import type { Batch } from '../spec/step.ts';

/** What is observed of one step. It lasts across restarts of the pipeline. */
export class StepMonitor {
  readonly meter: ArrowMeter;
  /** Each gets the batches that leave the step, or that enter a sink. */
  readonly taps = new Set<(batch: Batch) => void>();
  rowsIn = 0;
  rowsOut = 0;
  rowsRejected = 0;
  /** The bytes of the rows that wait for the step. */
  bytes: () => number = () => 0;

  constructor(createMeter: (memoryBytes: () => number) => ArrowMeter) {
    this.meter = createMeter(() => this.bytes());
  }
}
