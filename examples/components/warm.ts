// A processor that keeps the readings above a threshold.
import { componentConfig, startComponent } from '@signaldb/component';
import { Field, Float64, Schema } from 'apache-arrow';

const threshold = Number(componentConfig().above ?? 0);

await startComponent({
  type: 'processor',
  inputs: { 'arrow_data.ArrowBatch': new Schema([new Field('fahrenheit', new Float64(), true)]) },
  process({ batch }) {
    const values: (number | null)[] = [...(batch?.getChild('fahrenheit') ?? [])];
    return values.flatMap((value, row) =>
      batch && value !== null && value > threshold ? [{ batch: batch.slice(row, row + 1) }] : [],
    );
  },
});
