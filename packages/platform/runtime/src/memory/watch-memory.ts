import { everyTick, untilTickMs } from '../async/ticks.ts';
import { ageCaches, reportCaches } from '../cache/cache-usage.ts';
import type { Logger } from '../logging/logger.ts';
import type { Metrics } from '../monitoring/metrics.ts';
import { MemoryBudget, type MemoryBudgetOptions } from './budget.ts';
import { findContainer } from './default-budget.ts';
import { limitGarbageOfThreads, ProcessTidier } from './garbage.ts';
import { processMemory } from './process-memory.ts';

export interface WatchMemoryOptions extends Pick<MemoryBudgetOptions, 'services' | 'bytesMax'> {
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** The guard looks again before two threads can have filled what is spare. Each look wakes an idle process. */
const filledBytesPerMsMax = 3 * 2 ** 20;
const [checkMsMin, checkMsMax] = [20, 250];
/** While the main thread works less of the time than this, a large budget is checked less often. */
const [calmShareMax, calmCheckMsMax] = [0.1, 1000];
const containerCheckMs = 200;
const warnMsMin = 60_000;

/** Creates the budget of this process, with its metrics, and runs its guard until the process ends. */
export function watchMemory({ logger, metrics, ...options }: WatchMemoryOptions): MemoryBudget {
  const own = processMemory();
  const memory = new MemoryBudget({ ...options, process: own });
  const { bytesMax, source, guard, services } = memory;
  // The single process without a limit may share its machine.
  const isFrugal = source === 'machine' && services.length > 1;
  const tidier = new ProcessTidier({ ...own, trackedBytes: () => memory.trackedBytes }, { isFrugal });
  everyTick(ProcessTidier.tickMs, () => tidier.tick());
  limitGarbageOfThreads();
  logger.info({ bytesMax, source }, 'memory budget');
  const container = findContainer();
  if (container && bytesMax > container.bytesMax) {
    const message = 'memory.bytesMax is above the limit of the container, so the process may be killed for its memory';
    logger.warn({ bytesMax, containerBytes: container.bytesMax }, message);
  }
  addMetrics(metrics, memory);
  reportCaches(metrics);
  setInterval(ageCaches, 86_400_000).unref();
  if (container && source === 'container')
    setInterval(() => memory.noteContainer(container.usedBytes()), containerCheckMs).unref();
  let warnedAtMs = Number.NEGATIVE_INFINITY;
  let before = performance.eventLoopUtilization();
  const check = () => {
    guard.check();
    if (source === 'machine') tidier.check();
    const msMax =
      performance.eventLoopUtilization(before).utilization < calmShareMax ? untilTickMs(calmCheckMsMax) : checkMsMax;
    before = performance.eventLoopUtilization();
    setTimeout(
      check,
      Math.round(Math.max(checkMsMin, Math.min(msMax, guard.spareBytes / filledBytesPerMsMax))),
    ).unref();
    if (!guard.isShort || performance.now() - warnedAtMs < warnMsMin) return;
    warnedAtMs = performance.now();
    const usedBytes = Object.fromEntries(memory.usage().map(({ part, usedBytes }) => [part, usedBytes]));
    logger.warn({ usedBytes }, `${guard.shortage}: ingest is slowed, and queries wait`);
  };
  setTimeout(check, checkMsMin).unref();
  return memory;
}

function addMetrics(metrics: Metrics, memory: MemoryBudget): void {
  const byPart = (name: string, help: string, field: 'usedBytes' | 'bytesMax') =>
    metrics.gauge({
      name,
      help,
      labels: ['part'],
      collect(gauge) {
        for (const { part, [field]: bytes } of memory.usage()) if (bytes !== undefined) gauge.set({ part }, bytes);
      },
    });
  metrics
    .gauge({ name: 'signaldb_memory_budget_bytes', help: 'Memory that the process and its SQL processes may use' })
    .set(memory.bytesMax);
  byPart('signaldb_memory_used_bytes', 'Memory of the process and its SQL processes, by part', 'usedBytes');
  byPart('signaldb_memory_limit_bytes', 'Limit of each part of the memory budget', 'bytesMax');
  const actions = metrics.counter({
    name: 'signaldb_memory_actions_total',
    help: 'What was done to stay within the memory budget',
    labels: ['action'],
  });
  memory.guard.onAction = (action) => actions.inc({ action });
}
