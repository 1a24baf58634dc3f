// Runs `signaldb import`, and the commands of docs/send/migrate.md.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { programOf } from './programs.ts';
import { isShort } from './short-form.ts';

/** Starts an import in a directory. `ended` has its exit code and all that it printed. */
export function startImport(cwd: string, args: readonly string[]) {
  const env = { ...process.env, SIGNALDB_CALLER_DIR: cwd };
  const child = spawn(process.execPath, [programOf('signaldb'), 'import', ...args], { cwd, env });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (data) => (output += data));
  return { kill: () => child.kill('SIGKILL'), ended: once(child, 'close').then(([code]) => ({ code, output })) };
}

/** The code blocks of docs/send/migrate.md in one language, with real URLs in place of those of the examples. */
export function migrationBlocks(language: string, urls: Readonly<Record<string, string>>): string[] {
  const page = readFileSync(join(import.meta.dirname, '../../docs/send/migrate.md'), 'utf8');
  return [...page.matchAll(/^```(\w+)\n(.*?)^```/gms)]
    .filter(([, own]) => own === language)
    .map(([, , code]) => code!.replace(/http:\/\/(\w+):\d+/g, (url, name) => urls[name] ?? url));
}

/** Runs the page's commands in a shell, and returns their output. Rejects if one fails. */
export async function runMigration(
  cwd: string,
  urls: Readonly<Record<'signaldb' | 'prometheus' | 'loki' | 'tempo', string>>,
): Promise<string> {
  const group = (rule: object) => JSON.stringify({ groups: [{ name: 'shop', rules: [rule] }] });
  writeFileSync(join(cwd, 'prometheus-rules.yaml'), group({ alert: 'ShopDown', expr: 'up == 0' }));
  writeFileSync(
    join(cwd, 'loki-rules.yaml'),
    group({ alert: 'ShopPanics', expr: 'rate({app="shop"} |= "panic" [5m]) > 0' }),
  );
  const commands = migrationBlocks('sh', urls).map((code) =>
    isShort ? code.replace(/--start \d+d/g, '--start 1d') : code,
  );
  const script = ['set -e', 'signaldb() { "$NODE" "$PROGRAM" "$@"; }', ...commands].join('\n');
  const env = {
    ...process.env,
    SIGNALDB_SOURCE_TOKEN: 'other commands ignore it',
    NODE: process.execPath,
    PROGRAM: programOf('signaldb'),
    SIGNALDB_CALLER_DIR: cwd,
  };
  return (await promisify(execFile)('sh', ['-c', script], { cwd, env })).stdout;
}
