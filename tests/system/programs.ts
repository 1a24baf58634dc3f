import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

/**
 * The file that starts a service: its source, or its compiled form if `TEST_PROGRAMS` names the folder that
 * `node scripts/build.ts tests FOLDER` has filled. That saves a second for each of the hundreds of processes of CI.
 */
export function programOf(service: string, folder = process.env.TEST_PROGRAMS): string {
  if (folder) return join(folder, `${service}.js`);
  return join(import.meta.dirname, '..', '..', 'services', service, 'src', 'main.ts');
}

/** Compiles the services as for the images, once after each change of their sources. Returns a folder for `programOf`. */
export function compileServices(): string {
  const compiler = join(import.meta.dirname, '..', '..', 'scripts', 'compiled-program.ts');
  return (
    process.env.TEST_PROGRAMS ||
    execFileSync(process.execPath, [compiler, '--services'], { encoding: 'utf8', stdio: ['ignore', 'pipe', 2] }).trim()
  );
}
