import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

let compiled: string | undefined;

/** The bundle that starts a service. In a checkout that can't be written, it is the service's source. */
export function programOf(service: string, folder = compileServices()): string {
  if (folder) return join(folder, `${service}.js`);
  return join(import.meta.dirname, '..', '..', 'services', service, 'src', 'main.ts');
}

/**
 * Compiles the services as for the images, once after each change of their sources. Returns a folder for `programOf`.
 * `TEST_PROGRAMS` names another one, which `node scripts/build.ts tests FOLDER` has filled.
 */
export function compileServices(): string {
  if (process.env.TEST_PROGRAMS) return process.env.TEST_PROGRAMS;
  const compiler = join(import.meta.dirname, '..', '..', 'scripts', 'compiled-program.ts');
  compiled ??= `${execFileSync(process.execPath, [compiler, '--services'], { stdio: ['ignore', 'pipe', 2] })}`.trim();
  return compiled;
}
