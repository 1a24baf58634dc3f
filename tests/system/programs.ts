import { join } from 'node:path';

/**
 * The file that starts a service: its source, or its compiled form if `TEST_PROGRAMS` names the folder that
 * `node scripts/build.ts tests FOLDER` has filled. That saves a second for each of the hundreds of processes of CI.
 */
export function programOf(service: string): string {
  const folder = process.env.TEST_PROGRAMS;
  if (folder) return join(folder, `${service}.js`);
  return join(import.meta.dirname, '..', '..', 'services', service, 'src', 'main.ts');
}
