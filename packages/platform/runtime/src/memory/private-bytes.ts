import { openSync, readSync } from 'node:fs';

const text = Buffer.alloc(4096);
let status: number | null | undefined;

/**
 * The memory of this process that counts towards a container's limit. On Linux, this leaves out mapped files, such as
 * the program: processes share them, and Linux takes them back when memory is short.
 */
export function privateBytes(): number {
  if (status === undefined) status = openStatus();
  const length = status === null ? 0 : readSync(status, text, 0, text.length, 0);
  const kibibytes = /^RssAnon:\s*(\d+)/m.exec(text.toString('latin1', 0, length))?.[1];
  return kibibytes === undefined ? process.memoryUsage.rss() : 1024 * Number(kibibytes);
}

/** The file stays open, so that measuring works while the process has no file descriptors left. */
function openStatus(): number | null {
  try {
    return openSync('/proc/self/status', 'r');
  } catch {
    return null;
  }
}
