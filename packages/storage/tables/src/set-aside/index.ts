export { encodeSetAside, type SetAsideFile, type SetAsideRows, setAsideKey } from './set-aside-file.ts';
export { SetAsideFiles, type SetAsideSummary } from './set-aside-files.ts';
