// Loggers of Node.js that push to Loki. Each runs in a process of its own, with its default settings.
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { install } from '../install.ts';

const packages = ['pino@10.4.0', 'pino-loki@3.0.0', 'winston@3.19.0', 'winston-loki@6.1.7'];

const winston = (json: boolean) => `
  const LokiTransport = require('winston-loki');
  const transport = new LokiTransport({ host, labels: { app }, json: ${json}, interval: 0.2, onConnectionError: fail });
  const logger = require('winston').createLogger({ transports: [transport] });
  for (const message of messages) logger.warn(message, { user: 'ann' });
  transport.flush().then(() => process.exit());`;

/** Each program logs `messages` as warnings with the label `app`, and ends when they were acknowledged. */
const programs = {
  'pino-loki': `
    const transport = require('pino').transport({ target: 'pino-loki', options: { host, labels: { app } } });
    transport.on('error', fail);
    const logger = require('pino')(transport);
    for (const message of messages) logger.warn({ meta: { user: 'ann' } }, message);
    transport.on('ready', () => transport.end());`,
  'winston-loki-json': winston(true),
  'winston-loki-protobuf': winston(false),
};

export type Sender = keyof typeof programs;
export const senders = Object.keys(programs) as Sender[];

/** Installs the senders once. The result logs messages with one of them. */
export async function installSenders(cacheDir: string) {
  const cwd = join(cacheDir, `loki-senders-${packages.join('-')}`);
  if (!existsSync(join(cwd, 'node_modules/.package-lock.json'))) {
    await mkdir(cwd, { recursive: true });
    await writeFile(join(cwd, 'package.json'), '{"private":true}');
    await install('npm', ['install', '--ignore-scripts', '--no-audit', '--no-fund', ...packages], { cwd });
  }
  return async (sender: Sender, host: string, messages: readonly string[]): Promise<void> => {
    const prelude = `const { host, app, messages } = JSON.parse(process.argv[2]);
      const fail = (error) => { console.error(error); process.exit(1); };`;
    const program = join(cwd, `${sender}.cjs`);
    await writeFile(program, prelude + programs[sender]);
    const { stderr } = await promisify(execFile)(
      process.execPath,
      [program, JSON.stringify({ host, app: sender, messages })],
      { timeout: 120_000 },
    );
    if (/error/i.test(stderr)) throw new Error(`${sender} reported: ${stderr}`);
  };
}
