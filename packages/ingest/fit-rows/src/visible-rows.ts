import { type Data, type DataType, Type } from 'apache-arrow';

/**
 * A byte for each element of a column, which is 1 if the element belongs to a row. Elements below a null don't. If
 * absent, all of them do.
 */
export type Visible = Uint8Array | undefined;

/** Whether an element is null or can't be seen. */
export const isHidden = (data: Data, visible: Visible, row: number): boolean =>
  visible?.[row] === 0 || !data.getValid(row);

/** Which elements of the children of a struct, list or map can be seen. */
export function visibleParts(data: Data, visible: Visible): Visible {
  const isStruct = data.type.typeId === Type.Struct;
  if (isStruct && visible === undefined && data.nullCount === 0) return undefined;
  const shown = new Uint8Array(isStruct ? data.length : data.children[0]!.length);
  for (let row = 0; row < data.length; row++) {
    if (isHidden(data, visible, row)) continue;
    if (isStruct) shown[row] = 1;
    else shown.fill(1, ...rangeOf(data, row));
  }
  return shown;
}

/** The range of a list's elements in its child. */
export function rangeOf({ type, valueOffsets }: Data, row: number): [start: number, end: number] {
  if (type.typeId !== Type.FixedSizeList) return [valueOffsets[row]!, valueOffsets[row + 1]!];
  const { listSize } = type as DataType & { readonly listSize: number };
  return [row * listSize, (row + 1) * listSize];
}
