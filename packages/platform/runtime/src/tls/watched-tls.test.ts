import { copyFileSync, mkdtempSync, renameSync, rmSync, symlinkSync, unlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { createLogger } from '../logging/logger.ts';
import { createMetrics, type Metrics } from '../monitoring/metrics.ts';
import type { TlsMaterial } from './tls.ts';
import { type WatchedTls, watchTls } from './watched-tls.ts';

const testdata = (name: string) => join(import.meta.dirname, '../testdata', name);
const serverUntil = Date.parse('Oct 28 09:21:05 2126 GMT') / 1000;
const expiredUntil = Date.parse('Apr 1 00:00:00 2020 GMT') / 1000;

let dir: string;
let log: { level: string; msg: string; reason?: string }[];
let changed: PromiseWithResolvers<void>;
let metrics: Metrics;
let watched: WatchedTls;
let tls: TlsMaterial;

/** Replaces both files at once, as Kubernetes does it: they are links into a folder, itself a link. */
function replace(certificate: string, key: string): void {
  const version = mkdtempSync(join(dir, 'v'));
  copyFileSync(testdata(certificate), join(version, 'tls.crt'));
  copyFileSync(testdata(key), join(version, 'tls.key'));
  symlinkSync(version, join(dir, 'new'));
  renameSync(join(dir, 'new'), join(dir, 'current'));
}

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'signaldb-tls-'));
  log = [];
  changed = Promise.withResolvers();
  metrics = createMetrics();
  replace('server.crt', 'server.key');
  const files = { certFile: join(dir, 'current/tls.crt'), keyFile: join(dir, 'current/tls.key') };
  const logged = Promise.withResolvers<void>();
  const logger = createLogger({
    destination: {
      write: (line) => {
        log.push(JSON.parse(line));
        if (log.length > 1) logged.resolve();
      },
    },
  });
  watched = watchTls({ files, logger, metrics, intervalMs: 5 });
  tls = watched.tls!;
  tls.onChange!(() => changed.resolve());
  secondLine = logged.promise;
});
let secondLine: Promise<void>;
afterEach(() => {
  watched.close();
  rmSync(dir, { recursive: true });
});

const expiry = async () =>
  Number(
    /^signaldb_tls_certificate_expiration_timestamp_seconds\{certificate="certificate"\} (\S+)$/m.exec(
      await metrics.registry.metrics(),
    )?.[1],
  );

it('uses new certificates as soon as the files have them', async () => {
  const before = tls.cert;
  expect(await expiry()).toBe(serverUntil);
  replace('expired.crt', 'other.key');
  await changed.promise;
  expect(tls.cert.equals(before)).toBe(false);
  expect(await expiry()).toBe(expiredUntil);
  expect(log.map(({ level, msg }) => `${level}: ${msg}`)).toEqual([
    'info: certificates loaded',
    'info: certificates reloaded',
    'error: a certificate has expired: clients reject it. Renew its file',
  ]);
});

it.each<[string, () => void, RegExp]>([
  ['don’t belong together', () => replace('expired.crt', 'server.key'), /can't be used together/],
  ['are gone', () => unlinkSync(join(dir, 'current')), /can't be read \(ENOENT\)/],
  ['are no certificates', () => writeFileSync(join(dir, 'current/tls.crt'), 'x'), /can't be used together/],
])(
  'keeps the certificates while the files %s, says so once, and goes on when they are good',
  async (_how, spoil, reason) => {
    const before = tls.cert;
    spoil();
    await secondLine;
    expect(tls.cert).toBe(before);
    replace('expired.crt', 'other.key');
    await changed.promise;
    expect(log.map(({ msg }) => msg).slice(1, 3)).toEqual([
      'cannot reload certificates; the previous ones stay in use',
      'certificates reloaded',
    ]);
    expect(log[1]?.reason).toMatch(reason);
  },
);
