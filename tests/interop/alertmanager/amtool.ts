// Alertmanager's own client against SignalDB's /api/v2/silences.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ruleClient } from '../../system/rule-client.ts';

/** `copies` is the number of places that store each silence. */
export async function silencesByAmtool(program: string, origin: string, dir: string, copies: number): Promise<void> {
  const run = async (...args: string[]): Promise<string> =>
    (await promisify(execFile)(program, [`--alertmanager.url=${origin}`, 'silence', ...args])).stdout.trim();
  const add = (...args: string[]) => run('add', '--author=ada', '--comment=deployment', ...args);
  const query = async (...args: string[]) => JSON.parse(await run('query', '--output=json', ...args));
  const odd = String.raw`path="a,\"b\"\\ {ü}"`;

  for (const matcher of ['deployment=""', 'deployment=~".*"'])
    await assert.rejects(add(matcher), /must not match the empty string/);
  const id = await add('Deploying', odd, 'env!~"dev|test"');
  const planned = await add('job=db', `--start=${new Date(Date.now() + 86_400_000).toISOString()}`);
  assert.equal(await run('query', '--quiet', odd, 'env!~"dev|test"'), id);
  assert.match(await run('query', '--output=extended', 'job=db'), /job="db".* ada +deployment/);

  await run('update', '--duration=5h', '--comment=longer', id);
  assert.equal(await run('query', '--quiet', 'Deploying'), id);
  const [{ startsAt, endsAt, comment }, ...others] = await query('Deploying');
  assert.deepEqual([Date.parse(endsAt) - Date.parse(startsAt), comment, others], [5 * 3_600_000, 'longer', []]);
  assert.equal((await ruleClient(origin).json('GET', '/api/silences')).silences[0].ids.length, copies);

  // One id is of an expired silence, and the other is unknown.
  const file = join(dir, 'silences.json');
  await writeFile(file, JSON.stringify(await query()).replace(planned, crypto.randomUUID()));
  await run('expire', id, planned);
  assert.deepEqual(await query(), []);
  assert.match(await run('query', '--quiet', '--expired'), new RegExp(id));
  const imported = (await run('import', file)).split('\n');
  assert.equal((await query()).length, 2);
  await run('expire', ...imported);
  await assert.rejects(run('expire', crypto.randomUUID()), /404/);
}
