// A runner stores its files when it starts and when they change, and not otherwise, so that runners with different
// copies don't undo each other's changes.
import { statSync } from 'node:fs';
import type { Logger } from '@signaldb/runtime';
import { aborted, orAborted, pause } from '@signaldb/runtime/async';
import type { RunnerHost } from '../host.ts';

export interface FileWatch<File> {
  /** The setting that names the files. */
  readonly setting: string;
  /** Without paths, the watch ends when it has removed what files had brought. */
  readonly hasPaths: boolean;
  readonly membership: RunnerHost['membership'];
  readonly logger: Logger;
  /** Describes what else the stored entries depend on. The files are stored again when it changes. */
  readonly inputs?: () => string;
  find(): Promise<readonly File[]>;
  /** Brings the control plane's state in line with the files. It is called again if it rejects. */
  store(files: readonly File[]): Promise<void>;
}

const lookEveryMs = 500;

/** Changes when a file is written or replaced, also through the symbolic links of a Kubernetes volume. */
export function stampOf(path: string): string {
  try {
    const { mtimeMs, ctimeMs, size, ino } = statSync(path);
    return `${path} ${mtimeMs} ${ctimeMs} ${size} ${ino}`;
  } catch {
    return path; // Reading the file reports the cause.
  }
}

/** Resolves after `closing` has aborted. */
export async function watchFiles<File extends { readonly path: string }>(
  { setting, hasPaths, membership, logger, inputs, find, store }: FileWatch<File>,
  closing: AbortSignal,
): Promise<void> {
  let [seen, stored, failure]: (string | undefined)[] = [];
  await Promise.race([membership.ready, aborted(closing)]);
  for (; !closing.aborted; await pause(lookEveryMs, closing)) {
    try {
      const files = hasPaths ? await find() : [];
      // A control plane that was restored from a backup has older content. Its services register again.
      const stamp = [membership.epoch, inputs?.(), ...files.map(({ path }) => stampOf(path))].join('\n');
      // A file that is being written is read when it has stopped changing.
      const isSteady = stamp === (seen ?? stamp);
      seen = stamp;
      if (stamp === stored || !isSteady) continue;
      await orAborted(store(files), closing);
      [stored, failure] = [stamp, undefined];
      if (!hasPaths) return;
    } catch (error) {
      const { message } = error as Error;
      if (message !== failure && hasPaths && !closing.aborted)
        logger.warn({ reason: message }, `cannot load ${setting} yet, will keep trying`);
      failure = message;
    }
  }
}
