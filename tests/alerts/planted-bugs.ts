import { type PlantedBug, plant } from '../raft/planted-bugs.ts';

const runner = 'services/runner/src/rules';
const evaluate = 'packages/pipelines/rules/src/evaluate';

interface AlertBug extends PlantedBug {
  readonly violation: RegExp;
  /** Where the search begins, because earlier histories don't show the bug. Default: 1. */
  readonly firstSeed?: number;
}

/** Bugs that the simulation has to find, each with the violation that it causes. */
export const plantedBugs: Readonly<Record<string, AlertBug>> = {
  'shared-query-slots': {
    file: `${runner}/sql-slots.ts`,
    from: 'return preemption.abort();',
    to: 'return;',
    violation: /(lost|late) page/,
  },
  'rules-wait-in-order': {
    file: `${runner}/group-run.ts`,
    from: 'overdue: overdue.promise,',
    to: '',
    violation: /(lost|late) page/,
    firstSeed: 3,
  },
  'failed-message-blocks-others': {
    file: `${runner}/notifier.ts`,
    from: 'this.#enqueue(fresh)',
    to: 'this.#enqueue(failures.size > 0 ? [] : fresh)',
    violation: /(lost|late) page/,
  },
  'ended-alert-is-dropped': {
    file: 'packages/pipelines/rules/src/report/notifications.ts',
    from: "if (alert.unsent?.includes(id)) return 'firing';",
    to: '',
    violation: /lost page/,
    firstSeed: 3,
  },
  'no-wait-for-senders': {
    file: 'packages/pipelines/rules/src/watermark/signal-watermark.ts',
    from: 'this.#waitMsMax = waitMsMax',
    to: 'this.#waitMsMax = 0',
    violation: /wrong sample/,
  },
  'long-wait-for-a-minority': {
    file: 'packages/pipelines/rules/src/watermark/stall.ts',
    from: 'const settleMsMax = 15_000',
    to: 'const settleMsMax = 60_000',
    violation: /(lost|late) page/,
  },
  'ended-senders-are-awaited': {
    file: 'packages/pipelines/rules/src/watermark/tenant-watermarks.ts',
    from: 'if (!hasRouter)',
    to: 'if (true)',
    violation: /(lost|late) page/,
  },
  'absence-during-outage': {
    file: `${evaluate}/evaluation.ts`,
    from: 'forMs = mayBeHole',
    to: 'forMs = false',
    violation: /false page/,
    firstSeed: 4,
  },
  'evaluation-before-its-data': {
    file: `${evaluate}/evaluation.ts`,
    from: 'this.#waitedMs(active) < waitMsMax',
    to: 'false',
    violation: /wrong sample/,
  },
  'reader-overtakes-recording': {
    file: `${evaluate}/evaluation.ts`,
    from: '(openMs(input) ?? Infinity) <= this.#timeMs',
    to: 'false',
    violation: /wrong sample/,
  },
  'spikes-add-up': {
    file: `${evaluate}/alerts.ts`,
    from: "isIncomplete && stateOf(alert) === 'firing'",
    to: 'isIncomplete',
    violation: /false page/,
  },
  'rejection-is-an-outage': {
    file: `${evaluate}/evaluation.ts`,
    from: ' && !(error instanceof RejectedSamplesError)',
    to: '',
    violation: /lost page|wrong sample/,
  },
  'limit-ends-alerts': {
    file: `${evaluate}/evaluation.ts`,
    from: 'checkResultSize(rule, length, this.#owner);',
    to: 'if (length > (this.#owner.group.limit || Infinity)) return { samples: [], isComplete: true };',
    violation: /false resolution/,
    firstSeed: 2,
  },
  'rename-starts-over': {
    file: `${evaluate}/group-evaluator.ts`,
    from: 'isOwnRule(active) || !inherit(active, neighbours)',
    to: 'true',
    violation: /second page/,
    firstSeed: 10,
  },
  'no-grace-period': {
    file: `${evaluate}/group-evaluator.ts`,
    from: 'const graceEndsAtMs = nowMs +',
    to: 'const graceEndsAtMs = nowMs + 0 *',
    violation: /false resolution/,
    firstSeed: 7,
  },
  'no-offset-for-logs': {
    file: 'packages/pipelines/rules/src/files/rule-group.ts',
    from: 'const eventOffsetMs = 45_000',
    to: 'const eventOffsetMs = 0',
    violation: /lost page/,
  },
};

/** Changes the code that is imported from now on. @throws Error for an unknown name */
export function plantBug(name: string): void {
  const bug = plantedBugs[name];
  if (!bug) throw new Error(`there is no planted bug "${name}", only ${Object.keys(plantedBugs).join(', ')}`);
  plant(bug);
}
