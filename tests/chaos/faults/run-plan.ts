import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster, ProcessName } from '../../system/cluster.ts';
import type { OutageMeter } from '../checks/outages.ts';
import { type Fault, type FaultKind, traitsOf } from './fault.ts';
import { type FaultScene, inject } from './inject.ts';

export interface RunPlanOptions {
  readonly scene: FaultScene;
  readonly plan: Iterable<Fault>;
  readonly meter: OutageMeter;
  /** No fault begins after this number of faults, or after this time. */
  readonly faultsMax: number;
  readonly untilMs: number;
  /** Waits until everything is ready, and everything that was acknowledged is committed. */
  readonly recovered: () => Promise<void>;
  readonly onFault: (fault: Fault, what: string, number: number) => void;
}

/** Kinds of faults that concern all processes or all clients. */
const hitsAll: readonly FaultKind[] = ['outage', 'cut', 'clock'];

/** After the loss of one process, SQL has to answer again within this time. */
const outageMsMax = 10_000;

/** Causes the faults of a plan one after another. A fault may overlap with the next one, unless it has to be alone. */
export async function runPlan(options: RunPlanOptions): Promise<void> {
  const { scene, plan, faultsMax, untilMs, recovered, onFault } = options;
  const busy = new Set<ProcessName>();
  const overlapping = new Set<Promise<void>>();
  let number = 0;
  for (const fault of plan) {
    if (number >= faultsMax || performance.now() > untilMs) break;
    await sleep(fault.afterMs);
    if (fault.isSingle || fault.kind === 'outage') {
      await Promise.all(overlapping);
      if (fault.isSingle) await recovered();
    }
    const name = await freeProcess(fault, scene.cluster, busy);
    const isForAll = hitsAll.includes(fault.kind);
    const what = isForAll ? fault.kind : `${fault.kind} ${fault.target}`;
    onFault(fault, isForAll ? what : `${fault.kind} ${name}`, ++number);
    if (fault.isSingle) {
      await measured(fault, name, what, options);
      await recovered();
      continue;
    }
    busy.add(name);
    const done: Promise<void> = inject(fault, name, scene).finally(() => {
      busy.delete(name);
      overlapping.delete(done);
    });
    overlapping.add(done);
    if (fault.kind === 'outage') await done;
  }
  await Promise.all(overlapping);
}

async function measured(fault: Fault, name: ProcessName, what: string, options: RunPlanOptions): Promise<void> {
  const { scene, meter } = options;
  const end = meter.begin(what);
  const from = performance.now();
  // A service with one process is unavailable until the process is back.
  const isAlone = hitsAll.includes(fault.kind) || processesOf(fault, scene.cluster).length === 1;
  await inject(fault, name, scene);
  await scene.cluster.ready(90_000);
  const { moreOutageMs = 0 } = traitsOf(fault.kind);
  await end(outageMsMax + moreOutageMs + (isAlone ? performance.now() - from : 0));
}

function processesOf({ target }: Fault, cluster: Cluster): ProcessName[] {
  return [...cluster.processes.keys()].filter((name) => name.replace(/-\d+$/, '') === target).sort();
}

/** The process for a fault. If it is stopped, this waits for its return. */
async function freeProcess(fault: Fault, cluster: Cluster, busy: ReadonlySet<ProcessName>): Promise<ProcessName> {
  for (;;) {
    const free = processesOf(fault, cluster).filter((name) => !busy.has(name));
    if (free.length > 0) return free[fault.pick % free.length]!;
    await sleep(20);
  }
}
