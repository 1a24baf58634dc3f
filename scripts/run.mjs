// Runs a task of this repository with the pinned Node, installing first whatever is missing.
// Plain JavaScript, because it starts on the machine's own Node, and also from node_modules, where Node strips no types.
import { spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { superviseChild, watchCaller } from './caller.mjs';
import { nodePackages, requireSupportedPlatform } from './platform.mjs';
import { temporaryFolderInMemory } from './temporary-folder.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const inRoot = (...parts) => join(root, ...parts);

const jest = ['node_modules/jest/bin/jest.js'];
// A worker keeps all modules loaded, so each full collection is dear. And most code runs too briefly to repay TurboFan.
const quickTestFlags = [
  '--external-memory-accounted-in-global-limit',
  '--initial-old-space-size=768',
  '--min-semi-space-size=32',
  '--no-flush-bytecode',
  '--single-threaded-gc',
  '--invocation-count-for-maglev=2000',
  '--invocation-count-for-turbofan=30000',
  // The services set this flag when they start. After a change of its flags, V8 rejects all cached code.
  '--expose-gc',
];

const longCommands = ['server', 'run', 'import', 'load', 'maintain', 'erase', 'tables'];

const tasks = {
  // The flags are explained in server-flags.ts. The compiled program follows them.
  start: JSON.parse(readFileSync(inRoot('scripts', 'server-flags.json'), 'utf8')),
  // The same program for its commands: npm run signaldb -- logs list
  signaldb: [],
  test: [...quickTestFlags, ...jest],
  'test:long': jest,
  'test:interop': ['tests/interop/run.ts'],
  'test:cluster': ['tests/cluster/main.ts'],
  'test:release': ['scripts/release-tests.ts'],
  images: ['scripts/images.ts'],
  kubernetes: ['scripts/kubernetes.ts'],
  check: ['scripts/check.ts'],
  fix: ['scripts/check.ts', '--fix'],
  bench: ['bench/run.ts'],
  gen: ['scripts/gen.ts'],
  // npm runs this when it packs the repository or installs it from git.
  prepare: ['scripts/build.ts', 'signaldb', 'dist/signaldb'],
  release: ['scripts/release.ts'],
  pack: ['scripts/pack.ts'],
  cluster: ['scripts/cluster.ts'],
  demo: ['deploy/demo/main.ts'],
  chaos: ['tests/chaos/main.ts'],
  model: ['tests/model/main.ts'],
  simulate: ['tests/raft/main.ts'],
  'simulate:alerts': ['tests/alerts/main.ts'],
  soak: ['tests/soak/main.ts'],
  verify: ['tests/verify/main.ts'],
  fuzz: ['--expose-gc', 'tests/fuzz/main.ts'],
  'auth-hash': ['packages/cluster/access/src/hash-command.ts'],
};

const [name, ...args] = process.argv.slice(2);
const task = tasks[name];
if (!task) {
  console.error(`Unknown task "${name}". There are: ${Object.keys(tasks).join(', ')}.`);
  process.exit(2);
}

const isCheckout = existsSync(inRoot('pnpm-lock.yaml'));
// pnpm runs "prepare" as a part of `install` below, and an installed package is compiled already.
if (name === 'prepare' && (!isCheckout || process.env.npm_config_user_agent?.startsWith('pnpm/'))) {
  if (isCheckout) linkNode();
  process.exit(0);
}
if (!isCheckout && name !== 'start' && name !== 'signaldb') {
  console.error(`"${name}" needs a checkout of SignalDB's repository. This package has only the command signaldb.`);
  process.exit(2);
}

/** What an installation depends on: if this is unchanged, nothing needs to be installed. */
function wantedState() {
  const hash = createHash('sha256');
  for (const file of ['package.json', 'pnpm-lock.yaml', 'pnpm-workspace.yaml']) hash.update(readFileSync(inRoot(file)));
  return `${process.platform}-${process.arch}-${hash.digest('hex')}`;
}

/** Makes node_modules/node the Node.js of this platform. Each has a package of its own, at its newest version. */
function linkNode() {
  const link = inRoot('node_modules', 'node');
  rmSync(link, { recursive: true, force: true });
  symlinkSync(nodePackages[`${process.platform}-${process.arch}`], link);
}

function install() {
  const stamp = inRoot('node_modules', '.signaldb-installed');
  const wanted = wantedState();
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === wanted) return;
  const { packageManager } = JSON.parse(readFileSync(inRoot('package.json'), 'utf8'));
  console.error(
    `Installing dependencies and Node.js 26 with ${packageManager} (once; takes as long as the download) …`,
  );
  // npm passes its own flags on in the environment, as in "npm pack --dry-run". They aren't meant for this installation.
  const callerFlag = /^npm_config_(?:dry_run|global|location|omit|only|production|json)$/;
  const env = Object.fromEntries(Object.entries(process.env).filter(([variable]) => !callerFlag.test(variable)));
  const flags = ['--frozen-lockfile', '--prefer-offline', '--prod=false'];
  const done = spawnSync('npx', ['--yes', packageManager, 'install', ...flags], {
    cwd: root,
    stdio: ['ignore', 2, 2], // progress belongs on stderr: stdout is the task's own
    env: { ...env, npm_config_loglevel: 'error', CI: 'true' },
  });
  if (done.status !== 0) {
    console.error(
      `Installing failed${done.error ? ` (${done.error.message})` : ''}. Try: npx ${packageManager} install --frozen-lockfile`,
    );
    process.exit(1);
  }
  linkNode();
  writeFileSync(stamp, wanted);
}

const node = inRoot('node_modules', 'node', 'bin', 'node');
// Each process would otherwise remove the types of hundreds of files and compile them again.
const withCache = { NODE_COMPILE_CACHE: inRoot('node_modules', '.cache', 'compiled'), ...process.env };

function compiledProgram() {
  const { status, stdout } = spawnSync(node, [inRoot('scripts', 'compiled-program.ts')], {
    stdio: ['ignore', 'pipe', 2],
    env: withCache,
  });
  if (status !== 0) process.exit(1);
  return String(stdout).trim();
}

function runTask() {
  const isCallerAlive = watchCaller();
  install();
  if (name === 'signaldb' && args[0] === 'server') task.push('services/signaldb/src/main.ts');
  else if (name === 'start' || name === 'signaldb') task.push(compiledProgram());
  if (!isCallerAlive()) process.exit(1);
  // The files of an earlier build have other names, and would be packed too.
  if (name === 'prepare') rmSync(inRoot('dist', 'signaldb'), { recursive: true, force: true });

  // npm changes to the package's folder and says where it was called.
  const callerDir = process.env.npm_lifecycle_event ? (process.env.INIT_CWD ?? process.cwd()) : process.cwd();
  // A long run can abort without this flag; see server-flags.ts. Any flag of V8 delays a command's start by 30 ms.
  const flags =
    name === 'signaldb' && !args.some((arg) => longCommands.includes(arg)) ? [] : ['--no-turbo-fast-api-calls'];
  const child = spawn(node, [...flags, ...task, ...args], {
    cwd: root,
    stdio: 'inherit',
    env: {
      ...withCache,
      SIGNALDB_CALLER_DIR: callerDir,
      ...(name === 'test' && temporaryFolderInMemory()),
      ...(name === 'test:long' && { TEST_SELECTION: 'long' }),
    },
  });
  superviseChild(child, isCallerAlive, 'Delete node_modules and run the command again.');
}

requireSupportedPlatform();
if (isCheckout) runTask();
else {
  process.argv.splice(2, 1);
  await import('./installed/signaldb.mjs');
}
