export { type SideFileFormat, withHeader, withoutHeader } from './header.ts';
export type { ReadRange, SideFileKind, SideFilePart } from './kind.ts';
export { isBuiltOfRows, signalSideFiles } from './signal-side-files.ts';
