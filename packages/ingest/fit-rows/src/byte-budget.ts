import { nullsOf } from '@signaldb/tables';
import { type Data, type DataType, type FixedSizeList, Type } from 'apache-arrow';
import { strideForType } from 'apache-arrow/type';
import { MisfitError } from './misfit-error.ts';

/** The WAL refuses larger records anyway. */
const batchBytesMax = 256 * 2 ** 20;

/**
 * Limits the memory that the conversion of one batch takes. A few bytes of a message can stand for very large columns:
 * dictionary indices and views repeat values, and nulls need no bytes at all. So bytes are counted before they are
 * allocated.
 */
export class ByteBudget {
  #left = batchBytesMax;

  /** @throws MisfitError if the batch becomes too large */
  spend(bytes: number): void {
    this.#left -= bytes;
    if (this.#left < 0) {
      throw new MisfitError(
        `the rows of the batch take more than ${batchBytesMax / 2 ** 20} MiB: send fewer at a time`,
      );
    }
  }

  /** Creates a column that contains only nulls. @throws MisfitError if the batch becomes too large */
  nulls(type: DataType, rows: number): Data {
    this.spend(rows * nullBytes(type));
    return nullsOf(type, rows);
  }
}

/** The bytes that a null takes in a column. */
function nullBytes(type: DataType): number {
  switch (type.typeId) {
    case Type.Null:
      return 0;
    case Type.Struct:
      return type.children.reduce((bytes, child) => bytes + nullBytes(child.type), 1);
    case Type.FixedSizeList:
      return 1 + (type as FixedSizeList).listSize * nullBytes(type.children[0]!.type);
    case Type.Utf8:
    case Type.Binary:
    case Type.List:
    case Type.Map:
      return 4;
    case Type.Bool:
      return 1;
    default:
      return strideForType(type) * type.ArrayType.BYTES_PER_ELEMENT;
  }
}
