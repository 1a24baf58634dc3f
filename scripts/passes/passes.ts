// The record of passed tests. A pass is stored under a hash of everything that its test reads.
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { Inputs, suiteRunner } from './inputs.ts';

/** What passes or fails as a whole: a long test's file, an interop suite, or a mode of another suite. */
export interface Unit {
  /** The arguments of `npm run`. */
  readonly command: string;
  /** The files and directories from which its inputs are found. */
  readonly entries: readonly string[];
  /** Its pass then says nothing about uncommitted changes, so committing them voids it. */
  readonly readsLastCommit?: boolean;
}

/** This script reads all sources of the bundles. */
export const bundles = 'scripts/build.ts';

export const longTest = (path: string): Unit => ({ command: `test:long -- ${path}`, entries: [path, 'scripts/jest'] });

/** What a suite reads through another program, such as npm. */
const indirectInputs: Readonly<Record<string, readonly string[]>> = {
  install: ['scripts/installed'],
  'install-git': ['scripts/installed'],
  'manual-laptop': ['deploy/demo', 'scripts/compiled-program.ts'],
  release: ['scripts/installed', 'scripts/release.ts'],
  skaffold: ['helm', 'deploy', '.dockerignore'],
};

export const interopSuite = (name: string): Unit => ({
  command: `test:interop -- ${name}`,
  entries: [
    `tests/interop/suites/${name}.ts`,
    `tests/interop/suites/${name}`,
    suiteRunner,
    bundles,
    ...(indirectInputs[name] ?? []),
  ],
  readsLastCommit: name === 'install-git',
});

export interface Outcome {
  readonly hasPassed: boolean;
  /** Whether the run asked for short forms. That counts only for a unit that has no longer one. */
  readonly isShortRun?: boolean;
}

/** The passes of a checkout as it is when this object is created. All checkouts of a user share the record. */
export class Passes {
  readonly #openedMs = Date.now();
  readonly #hashes = new Map<string, string>();
  readonly #root: string;
  readonly #dir: string;
  readonly inputs: Inputs;

  constructor(root = join(import.meta.dirname, '..', '..'), dir = join(homedir(), '.cache', 'signaldb', 'passes')) {
    this.#root = root;
    this.#dir = dir;
    this.inputs = new Inputs(root);
  }

  has(unit: Unit): boolean {
    return existsSync(this.#fileOf(unit));
  }

  /** A failure removes an earlier pass. Nothing is recorded if an input has changed meanwhile. */
  record(unit: Unit, { hasPassed, isShortRun }: Outcome): void {
    const paths = this.inputs.of(unit.entries);
    if (paths.some((path) => this.#hasChanged(path))) return;
    if (!hasPassed) rmSync(this.#fileOf(unit), { force: true });
    else if (!isShortRun || !paths.some((path) => this.#hasShortForm(path))) {
      mkdirSync(this.#dir, { recursive: true });
      writeFileSync(this.#fileOf(unit), `npm run ${unit.command}\n`);
    }
  }

  #hasChanged(path: string): boolean {
    const stats = statSync(join(this.#root, path), { throwIfNoEntry: false });
    return !stats || Math.floor(stats.mtimeMs) > this.#openedMs;
  }

  /** The declaration of an optional member doesn't count. */
  #hasShortForm(path: string): boolean {
    return path.startsWith('tests/') && path !== suiteRunner && /\bisShort\b(?!\?:)/.test(this.inputs.textOf(path));
  }

  #fileOf({ command, entries, readsLastCommit }: Unit): string {
    const uncommitted = readsLastCommit ? `${execFileSync('git', ['status', '-z', '-uall'], { cwd: this.#root })}` : '';
    const lines = this.inputs.of(entries).map((path) => {
      if (!this.#hashes.has(path)) this.#hashes.set(path, hash('sha1', readFileSync(join(this.#root, path))));
      return `${path} ${this.#hashes.get(path)} ${uncommitted.includes(` ${path}\0`)}`;
    });
    return join(this.#dir, hash('sha256', [command, ...lines].join('\n')));
  }
}

/** These variables select a part of a test, or other cases. */
export const narrowing: readonly string[] = [
  'CHANGES',
  'CONSOLE_WALKS',
  'KILLS',
  'LINES',
  'PROCESSES',
  'QUERIES',
  'RELEASE',
  'REMOTE_WRITE',
  'ROUNDS',
  'RULE_FILES',
  'SEED',
  'SEEDS',
  'SITUATIONS',
  'WAL_KILLS',
];

/** The record for a run of tests, unless the run must not count. */
export const passesToRecord = (env: NodeJS.ProcessEnv = process.env): Passes | undefined =>
  env.RECORD_PASSES && !narrowing.some((name) => env[name]) ? new Passes() : undefined;
