import {
  type BuildSideFiles,
  type EncodedFile,
  type EncodeOptions,
  encodePacked,
  type FileRows,
  type SideFiles,
} from './encode.ts';
import type { PackedRows } from './pack.ts';
import { rowGroupCutter, sizesOfRows } from './row-groups.ts';

/** The functions that build side files. */
export interface SideFileFunctions {
  /** For the option `sideFiles`. */
  readonly build?: BuildSideFiles;
  /** For the option `sideFilesOfRows`. */
  readonly buildOfRows?: (rows: FileRows, names: readonly string[]) => Promise<SideFiles>;
}

/** Encodes rows on the calling thread, and builds the side files that the options ask for. */
export async function encodeWithSideFiles(
  packed: PackedRows,
  options: EncodeOptions,
  { build, buildOfRows }: SideFileFunctions = {},
): Promise<EncodedFile[]> {
  const names = options.sideFilesOfRows;
  if (!names?.length || !buildOfRows) return encodePacked(packed, options, build);
  const cut = rowGroupCutter(sizesOfRows(packed), options.rowGroupRowsMax);
  const files: EncodedFile[] = [];
  for (const { sourceRows, ...file } of encodePacked(packed, { ...options, sourceRows: true }, build)) {
    const built = await buildOfRows({ packed, rowGroups: cut(sourceRows!) }, names);
    files.push({
      ...file,
      ...(options.sourceRows && { sourceRows: sourceRows! }),
      ...(Object.keys(built).length > 0 && { sideFiles: { ...file.sideFiles, ...built } }),
    });
  }
  return files;
}
