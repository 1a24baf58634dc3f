import { randomUUID } from 'node:crypto';
import { replaceFile } from '@signaldb/runtime';

/** Creates a file that can be fetched again, also by several callers at once. `write` fills the file that it is given. */
export const writeThenRename = (path: string, write: (partial: string) => Promise<void>): Promise<void> =>
  replaceFile(path, write, { isDurable: false, temporary: `${path}.${randomUUID()}.part` });
