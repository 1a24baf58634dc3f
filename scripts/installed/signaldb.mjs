#!/usr/bin/env node
// The command `signaldb` of the installed package. It runs on the machine's Node.js (20 or newer), and starts the
// compiled program with the pinned one.
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { superviseChild, watchCaller } from '../caller.mjs';
import { nodePackages, requireSupportedPlatform } from '../platform.mjs';

const pathOf = (relative) => fileURLToPath(new URL(relative, import.meta.url));

function pinnedNode() {
  const name = nodePackages[`${process.platform}-${process.arch}`];
  try {
    return createRequire(import.meta.url).resolve(`${name}/bin/node`);
  } catch {
    console.error(
      `signaldb: the package ${name}, which contains Node.js, is missing. Install SignalDB again with --include=optional.`,
    );
    process.exit(1);
  }
}

requireSupportedPlatform();
// The flags are explained in server-flags.ts.
const flags = JSON.parse(readFileSync(pathOf('../server-flags.json'), 'utf8'));
const child = spawn(pinnedNode(), [...flags, pathOf('./program.mjs'), ...process.argv.slice(2)], {
  // The pipe closes when this process ends; see program.mjs.
  stdio: ['inherit', 'inherit', 'inherit', 'pipe'],
});
superviseChild(child, watchCaller(), 'Install SignalDB again.');
