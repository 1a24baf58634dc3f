// Sets the clock back, so that a run needn't wait for the end of an hour.
import { setImmediate, setTimeout } from 'node:timers/promises';

export const setClockBack = (ms: number): void => {
  const { now } = Date;
  Date.now = () => now() - ms;
};

/** Node's flag that does the same in another process and its threads. */
export const clockBackFlag = (ms: number): string =>
  `--import=data:text/javascript,const{now}=Date;Date.now=()=>now()-${ms}`;

/** Waits for a Unix time. If that has passed, it still lets responses in. */
export const pauseUntil = (ms: number): Promise<void> =>
  ms > Date.now() ? setTimeout(ms - Date.now()) : setImmediate();
