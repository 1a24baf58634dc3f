import { type Data, type DataType, type Dictionary, Type } from 'apache-arrow';

/** The dictionary of a dictionary-encoded column. */
export interface ColumnDictionary {
  /** The id that `writeSchema` assigned. */
  readonly id: number;
  /** The values, in the chunks from which the dictionary was built. */
  readonly chunks: readonly Data[];
  readonly type: DataType;
}

/** Collects the dictionaries of a batch's columns. Each comes after the dictionaries that its own values use. */
export function collectDictionaries(columns: readonly Data[]): ColumnDictionary[] {
  const found: ColumnDictionary[] = [];
  const numbering = { next: 0 };
  for (const column of columns) visit(column.type, [column], numbering, found);
  return found;
}

function visit(type: DataType, data: readonly Data[], numbering: { next: number }, found: ColumnDictionary[]): void {
  if (type.typeId === Type.Dictionary) {
    const id = numbering.next++;
    const values = (type as Dictionary).dictionary;
    const chunks = dictionaryOf(data, id);
    visit(values, chunks, numbering, found);
    found.push({ id, chunks, type: values });
    return;
  }
  for (const [i, field] of (type.children ?? []).entries()) {
    const members = data.map((piece) => piece.children[i]).filter((piece) => piece !== undefined);
    visit(field.type, members, numbering, found);
  }
}

/** All chunks must share one dictionary, or earlier versions of it, because a message can contain only one. */
function dictionaryOf(data: readonly Data[], id: number): readonly Data[] {
  const vectors = new Set(data.map((piece) => piece.dictionary).filter((vector) => vector !== undefined));
  let longest: readonly Data[] = [];
  for (const { data: pieces } of vectors) if (pieces.length > longest.length) longest = pieces;
  for (const { data: pieces } of vectors) {
    if (pieces.some((piece, i) => piece !== longest[i])) {
      throw new TypeError(`dictionary ${id} is nested in a dictionary whose pieces each have another one`);
    }
  }
  return longest;
}
