import { stat } from 'node:fs/promises';

/** The handle of `watchFiles`. */
export interface WatchedFiles {
  close(): void;
}

export interface WatchFilesOptions {
  readonly paths: readonly string[];
  /** How often the files are checked for changes. Default 1 s. */
  readonly intervalMs?: number;
  /** Reads the files. It is called once before `watchFiles` returns; errors of this first call are thrown. */
  readonly read: () => void;
  /** Called with errors of later reads, once for each new message. Reading is repeated until it succeeds. */
  readonly onError: (error: unknown) => void;
}

/**
 * Reads files again whenever one of them has changed. This includes files that were replaced, and symbolic links that
 * point elsewhere, which is how Kubernetes updates Secrets and ConfigMaps.
 */
export function watchFiles({ paths, intervalMs = 1000, read, onError }: WatchFilesOptions): WatchedFiles {
  // The files may have changed during the first read, so they are read once more.
  let seen: string | undefined;
  let reported: string | undefined;
  let isLooking = false;
  read();
  const look = async () => {
    const found = (await Promise.all(paths.map(stateOf))).join();
    if (found === seen) return;
    try {
      read();
      [seen, reported] = [found, undefined];
    } catch (error) {
      const { message } = error as Error;
      if (message !== reported) onError(error);
      // The earlier file may be moved back, with the same state.
      [seen, reported] = [undefined, message];
    }
  };
  const timer = setInterval(() => {
    if (isLooking) return;
    isLooking = true;
    void look().finally(() => {
      isLooking = false;
    });
  }, intervalMs);
  timer.unref();
  return { close: () => clearInterval(timer) };
}

async function stateOf(path: string): Promise<string> {
  try {
    const { mtimeMs, size, ino } = await stat(path);
    return `${mtimeMs} ${size} ${ino}`;
  } catch (error) {
    return String((error as NodeJS.ErrnoException).code);
  }
}
