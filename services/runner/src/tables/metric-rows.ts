// Rows for the tables of metrics, as SQL shows them, in the form in which they are stored.
import { fitRows, MisfitError } from '@signaldb/fit-rows';
import { recordBatchOf } from '@signaldb/flight';
import { hourColumn, type SignalTable } from '@signaldb/tables';
import { type Data, Field, makeData, type RecordBatch, Schema } from 'apache-arrow';

const attributeTypes = ['Utf8', 'Bool', 'Int64', 'Float64'];
const hourUs = 3_600_000_000n;
const partitionedUs = { from: 946_684_800_000_000n, to: 4_102_444_800_000_000n };

/** Columns that readers expect in every row. `flags` is 0 if the rows lack it. */
const alwaysSet = ['name', 'flags', 'count', 'is_monotonic', 'scale', 'zero_count', 'zero_threshold'];

/** @throws MisfitError */
export function fitMetricRows(given: RecordBatch, { baseSchema, attributes, timeColumn }: SignalTable): RecordBatch {
  const length = given.numRows;
  const own = given.schema.fields.filter(({ name }) =>
    Object.keys(attributes).some((prefix) => name.startsWith(`${prefix}.`)),
  );
  for (const { name, type } of own)
    if (!attributeTypes.includes(String(type)))
      throw new MisfitError(`the attribute "${name}" is ${type}: cast it to VARCHAR, BOOLEAN, BIGINT or DOUBLE`);
  const [hour, ...base] = baseSchema.fields as [Field, ...Field[]];
  const flags = base.find(({ name }) => name === 'flags')!;
  const zeros: Data = makeData({ type: flags.type, length, nullCount: 0, data: new BigInt64Array(length) } as never);
  const rows = given.schema.fields.some(({ name }) => name === flags.name)
    ? given
    : recordBatchOf(new Schema([...given.schema.fields, flags]), [...given.data.children, zeros], length);
  const attributeFields = own.map(({ name, type }) => new Field(name, type, true));
  const wanted = new Schema([
    ...base.map(({ name, type, nullable }) => new Field(name, type, nullable && !alwaysSet.includes(name))),
    ...attributeFields,
  ]);
  const { children } = fitRows(rows, { columns: { shown: wanted, stored: wanted } }).data;
  const times: BigInt64Array = children[base.findIndex(({ name }) => name === timeColumn)]!.values;
  const hours = times.subarray(0, length).map((ns) => {
    const us = ns / 1000n;
    return us < partitionedUs.from || us >= partitionedUs.to ? 0n : us - (us % hourUs);
  });
  if (hour.name !== hourColumn) throw new Error(`the table begins with ${hour.name}, not with ${hourColumn}`);
  const hourData = makeData({ type: hour.type, length, nullCount: 0, data: hours } as never);
  return recordBatchOf(new Schema([...baseSchema.fields, ...attributeFields]), [hourData, ...children], length);
}
