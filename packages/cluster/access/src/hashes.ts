import { randomBytes } from 'node:crypto';
import { text } from 'node:stream/consumers';
import { defineCommand, defineConfig } from '@signaldb/runtime';
import { tokenDigest } from './access-file.ts';
import { hashPassword } from './password-hash.ts';

/** `signaldb auth-hash`: prints the authentication file's line for a password or token. */
export const hashCommands = [
  defineCommand({
    name: 'auth-hash password',
    description: 'reads a password from standard input, and prints its line for the authentication file',
    config: defineConfig({}),
    async run() {
      if (process.stdin.isTTY)
        process.stderr.write('Type the password (it is visible), then press Ctrl-D on a new line:\n');
      const password = (await text(process.stdin)).replace(/\r?\n$/, '');
      if (password === '') throw new Error('No password was entered.');
      process.stdout.write(`passwordHash: ${await hashPassword(password)}\n`);
    },
  }),
  defineCommand({
    name: 'auth-hash token',
    description: 'creates a token, and prints it and its line for the authentication file',
    config: defineConfig({}),
    async run() {
      const token = randomBytes(32).toString('base64url');
      process.stdout.write(`token for the client: ${token}\nline for the file:    sha256: ${tokenDigest(token)}\n`);
    },
  }),
];
