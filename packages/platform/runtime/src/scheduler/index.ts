export { measureCoreWaits, type ThreadPeriod } from './core-waits.ts';
export { Scheduler, threadScheduler } from './scheduler.ts';
export { type SlotRequest, Slots } from './slots.ts';
export { inSlices, Task, type TaskPath, taskOf } from './task.ts';
