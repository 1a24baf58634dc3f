import { type ByteReader, bytesReader } from '../format/footer.ts';
import { type BuildSideFiles, type EncodedFile, type EncodeOptions, encodePacked, type SideFiles } from './encode.ts';
import type { PackedRows } from './pack.ts';

/** The functions that build side files. */
export interface SideFileFunctions {
  /** For the option `sideFiles`. */
  readonly build?: BuildSideFiles;
  /** For the option `sideFilesFromFile`. */
  readonly buildFromFile?: (file: ByteReader, table: string, names: readonly string[]) => Promise<SideFiles>;
}

/** Encodes rows on the calling thread, and builds the side files that the options ask for. */
export async function encodeWithSideFiles(
  packed: PackedRows,
  options: EncodeOptions,
  { build, buildFromFile }: SideFileFunctions = {},
): Promise<EncodedFile[]> {
  const files = encodePacked(packed, options, build);
  if (!options.sideFilesFromFile || !buildFromFile) return files;
  const { table, names } = options.sideFilesFromFile;
  for (const [i, file] of files.entries()) {
    const built = await buildFromFile(bytesReader(file.bytes), table, names);
    if (Object.keys(built).length > 0) files[i] = { ...file, sideFiles: { ...file.sideFiles, ...built } };
  }
  return files;
}
