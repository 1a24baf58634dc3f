/** How the querier opens a side file. */
export interface SideFileKind<T> {
  /** Its name in the table's definition. */
  readonly name: string;
  /** Throws ParquetError if the bytes are damaged or of an unknown version. */
  open(bytes: Uint8Array): T | Promise<T>;
  /** The memory that an opened side file takes. Default: the size of the file. */
  bytesOf?(opened: T): number;
}

/** The side file of one of several data files that `concatFiles` has joined. */
export interface SideFilePart {
  readonly bytes: Uint8Array;
  /** The number of the data file's first row group in the joined file. */
  readonly firstRowGroup: number;
}

/** Reads the bytes from `start` to `end`. Returns fewer at the end of the file, and none if the file is missing. */
export type ReadRange = (start: number, end: number) => Promise<Uint8Array>;
