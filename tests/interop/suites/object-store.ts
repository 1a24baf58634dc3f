import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { condaProgram, minioProgram } from '../conda-tool.ts';
import type { SuiteContext } from '../suite.ts';

/** Runs the tests of the S3 client with MinIO and SeaweedFS. `npm test` leaves them out, because it needs Node alone. */
export const name = 'object-store';

const root = join(import.meta.dirname, '..', '..', '..');
const tests = 'packages/storage/object-store/src/object-store.test.ts';

export async function run({ cacheDir, log }: SuiteContext): Promise<void> {
  const env = {
    ...process.env,
    MINIO: await minioProgram(cacheDir, log),
    SEAWEEDFS: await condaProgram(cacheDir, 'weed', 'seaweedfs=4.18', log),
  };
  const { stderr } = await promisify(execFile)(process.execPath, [join(root, 'scripts', 'run.mjs'), 'test', tests], {
    env,
    timeout: 600_000,
  });
  const summary = /^Tests:\s+(.*)$/m.exec(stderr)?.[1];
  if (!summary || /skipped/.test(summary)) throw new Error(`not all tests ran: ${summary}\n${stderr}`);
  log(`with MinIO and SeaweedFS: ${summary}`);
}
