import { registerHooks } from 'node:module';

export interface PlantedBug {
  /** The end of the file's path. In the list below, it is within packages/raft/src. */
  readonly file: string;
  readonly from: string;
  readonly to: string;
}

/** Bugs that the simulator has to find. Each changes one place in the code when it is loaded. */
export const plantedBugs: Readonly<Record<string, PlantedBug>> = {
  'forgotten-vote': {
    file: 'core/raft-node.ts',
    from: 'vote: this.#vote, commit',
    to: 'vote: undefined, commit',
  },
  'vote-for-shorter-log': {
    file: 'core/raft-node.ts',
    from: 'const isGranted = isComplete && (',
    to: 'const isGranted = (',
  },
  'commit-before-majority': {
    file: 'core/membership.ts',
    from: 'values[Math.floor(values.length / 2)]',
    to: 'values[Math.floor((values.length - 1) / 3)]',
  },
  'answer-before-disk': {
    file: 'core/raft-node.ts',
    from: 'Math.min(this.log.stored, this.#matched)',
    to: 'this.#matched',
  },
  'read-without-asking': {
    file: 'core/leadership.ts',
    from: 'const isSure = ',
    to: 'const isSure = true || ',
  },
  'repeated-command': {
    file: 'replica/sessions.ts',
    from: 'const isFirst = number > session.settled && !session.numbers.has(number)',
    to: 'const isFirst = true',
  },
  'two-voters-at-once': {
    file: 'core/leadership.ts',
    from: '!log.isMembershipCommitted || log.committed < this.#firstIndex',
    to: 'false',
  },
};

/**
 * Changes the code that is imported from now on.
 * @throws Error for an unknown name, or if the place doesn't occur exactly once
 */
export function plantBug(name: string): void {
  const bug = plantedBugs[name];
  if (!bug) throw new Error(`there is no planted bug "${name}", only ${Object.keys(plantedBugs).join(', ')}`);
  plant({ ...bug, file: `packages/raft/src/${bug.file}` });
}

/** Changes one place in a file when it is loaded. */
export function plant(bug: PlantedBug): void {
  registerHooks({
    load(url, context, nextLoad) {
      const loaded = nextLoad(url, context);
      if (!url.endsWith(`/${bug.file}`)) return loaded;
      const parts = Buffer.from(loaded.source as Uint8Array)
        .toString()
        .split(bug.from);
      if (parts.length !== 2) throw new Error(`${bug.file} has "${bug.from}" ${parts.length - 1} times, not once`);
      return { ...loaded, source: parts.join(bug.to) };
    },
  });
}
