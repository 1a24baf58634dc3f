import { type Data, Type } from 'apache-arrow';
import { MisfitError } from './misfit-error.ts';
import { isHidden, rangeOf, type Visible } from './visible-rows.ts';

/** Throws MisfitError if a map has a key twice or null as a key, because SQL has no such maps. */
export function assertUniqueKeys(data: Data, visible: Visible, column: string): void {
  const [keys] = data.children[0]!.children;
  const textOf = keyText(keys!);
  for (let row = 0; row < data.length; row++) {
    const [start, end] = rangeOf(data, row);
    if (start === end || isHidden(data, visible, row)) continue;
    const seen = new Set<string | number | bigint>();
    for (let i = start; i < end; i++) {
      if (!keys!.getValid(i)) throw new MisfitError(`column "${column}": a map has a null as a key`);
      const key = textOf?.(i);
      if (key === undefined) continue;
      if (seen.has(key)) throw new MisfitError(`column "${column}": a map has a key twice`);
      seen.add(key);
    }
  }
}

/** Returns values by which the keys of a type can be compared. Undefined for nested types. */
function keyText({
  type,
  values,
  valueOffsets,
  stride,
  offset,
}: Data): ((i: number) => string | number | bigint) | undefined {
  if (type.children?.length) return undefined;
  if (type.typeId === Type.Bool) return (i) => (values[(offset + i) >> 3] >> ((offset + i) & 7)) & 1;
  if (valueOffsets) return (i) => Buffer.from(values.subarray(valueOffsets[i], valueOffsets[i + 1])).toString('latin1');
  if (stride === 1) return (i) => values[i];
  return (i) => values.subarray(i * stride, (i + 1) * stride).join();
}
