// The mode `small-volume`: `npm run kubernetes` installs a release, and more data passes through than its volume holds.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { step } from '../acceptance/report.ts';
import { thisVersion } from '../images/versions.ts';
import { nodes } from '../kubernetes/addresses.ts';
import { helm, kubectl } from '../kubernetes/cluster.ts';
import { localVolume } from '../kubernetes/volumes.ts';
import { eventually } from './api.ts';

const volumeMiB = 256;
/** Each has 1 KiB of random bytes, so a request takes at least 1 MiB in any format. */
const linesPerRequest = 1024;
const origin = 'http://signaldb-router.signaldb.svc.cluster.local:3200';

/** Rejects at the first failure. The volume is created in `dir`. `buildFlags` are those with which the images were built. */
export async function trySmallVolume(dir: string, buildFlags: readonly string[]): Promise<void> {
  console.log('Mode small-volume:');
  const path = join(dir, 'small-volume');
  await mkdir(path);
  execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${volumeMiB}m`, 'tmpfs', path]);
  const input = JSON.stringify(localVolume({ name: 'small', path, storageClassName: 'small' }));
  execFileSync('kubectl', ['apply', '--filename', '-'], { input });
  const password = await step('npm run kubernetes opens the console', () => installFromCheckout(buildFlags));
  const headers = { authorization: `Bearer ${password}`, 'content-type': 'application/json' };
  console.log(await step('three times the volume passes through', () => passThrough(headers)));
  await helm('uninstall', 'signaldb', '--namespace=signaldb', '--wait');
  await kubectl('delete', 'namespace', 'signaldb');
}

/** Returns the password that the command prints. Only the first node gets the image and the volume. */
async function installFromCheckout(buildFlags: readonly string[]): Promise<string> {
  const values = [
    'collect.enabled=false',
    `single.nodeSelector.kubernetes\\.io/hostname=${nodes[0]!.name}`,
    `single.persistence.storageClass=small,single.persistence.size=${volumeMiB}Mi`,
    `config.writer.retentionBytesMax=${Math.floor(0.4 * volumeMiB)}MiB`,
  ];
  const args = [
    join(thisVersion.sources, 'scripts', 'kubernetes.ts'),
    ...['--builder=buildah', '--load=ctr --namespace k8s.io images import', '--port=3201'],
    ...buildFlags.map((flag) => `--build-flag=${flag}`),
    ...['--', '--set', values.join(',')],
  ];
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'pipe'], detached: true });
  let output = '';
  child.stderr.on('data', (chunk) => (output += chunk));
  for await (const line of createInterface(child.stdout)) {
    output += `${line}\n`;
    if (line.startsWith('Forwarding')) break;
  }
  const [, url, password] = /^Open (\S+)\nSign in .* (\w+)$/m.exec(output) ?? assert.fail(output.slice(-3000));
  assert.match(await (await fetch(url!)).text(), /<title>SignalDB/);
  process.kill(-child.pid!);
  return password!;
}

/** Retries as a Collector does. The newest requests have to be stored whole, and the oldest have to be gone. */
async function passThrough(headers: Readonly<Record<string, string>>): Promise<string> {
  const counts = async (): Promise<Map<number, number>> => {
    const query = 'sum by (request) (count_over_time({service_name="flood"}[2h]))';
    const response = await fetch(`${origin}/loki/api/v1/query?${new URLSearchParams({ query })}`, { headers });
    const text = await response.text();
    assert.equal(response.status, 200, text);
    const found: { metric: { request: string }; value: [number, string] }[] = JSON.parse(text).data.result;
    return new Map(found.map(({ metric, value }) => [Number(metric.request), Number(value[1])]));
  };
  await eventually(counts);
  const checkEvery = 16;
  let retries = 0;
  for (let request = 1; request <= 3 * volumeMiB; request++) {
    retries += await push(request, headers);
    if (request % checkEvery !== 0) continue;
    const stored = await counts();
    for (let recent = request - checkEvery + 1; recent <= request; recent++)
      assert.equal(stored.get(recent), linesPerRequest, `lines of request ${recent}, after request ${request}`);
  }
  const stored = await counts();
  assert.ok(!stored.has(1), 'the oldest lines are still stored');
  return `    ${3 * volumeMiB} MiB written with ${retries} retries; the newest ${stored.size} MiB are stored`;
}

/** Returns the number of retries. */
async function push(request: number, headers: Readonly<Record<string, string>>): Promise<number> {
  const line = () => [`${Date.now()}000000`, randomBytes(1024).toString('base64'), { request: String(request) }];
  const values = Array.from({ length: linesPerRequest }, line);
  const body = JSON.stringify({ streams: [{ stream: { service_name: 'flood' }, values }] });
  for (let retries = 0; ; retries++) {
    const response = await fetch(`${origin}/loki/api/v1/push`, { method: 'POST', headers, body });
    const text = await response.text();
    if (response.ok) return retries;
    assert.ok(response.status === 503 && retries < 600, `request ${request} gets ${response.status}: ${text}`);
    await sleep(1000);
  }
}
