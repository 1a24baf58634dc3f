export { measureCoreWaits, type ThreadPeriod } from './core-waits.ts';
export { Scheduler, threadScheduler } from './scheduler.ts';
export { Slots } from './slots.ts';
export { inSlices, smallQueryMsMax, Task, type TaskPath, taskOf } from './task.ts';
