// Plain JavaScript, as run.mjs.
import { chmodSync, mkdtempSync, readFileSync, rmSync, statfsSync } from 'node:fs';

const freeBytesMin = 2 ** 32;

/**
 * The quick tests sync thousands of small files, which is cheaper in memory. Returns the variable that moves them there,
 * or nothing if TMPDIR is set or the machine has no such place.
 */
export function temporaryFolderInMemory() {
  try {
    const { bavail, bsize } = statfsSync('/dev/shm');
    const forbidsPrograms = / \/dev\/shm .*noexec/.test(readFileSync('/proc/mounts', 'utf8'));
    if (process.env.TMPDIR || forbidsPrograms || bavail * bsize < freeBytesMin) return {};
    const TMPDIR = mkdtempSync('/dev/shm/signaldb-');
    // Run by root, some tests act as another user.
    chmodSync(TMPDIR, 0o711);
    process.on('exit', () => rmSync(TMPDIR, { recursive: true, force: true }));
    return { TMPDIR };
  } catch {
    return {};
  }
}
