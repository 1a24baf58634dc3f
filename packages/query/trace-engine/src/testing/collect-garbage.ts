import v8 from 'node:v8';
import vm from 'node:vm';

/** Frees all memory that isn't in use, so that tests can measure the rest. */
export function collectGarbage(): void {
  v8.setFlagsFromString('--expose-gc');
  const collect = vm.runInNewContext('gc') as () => void;
  // The second time, the memory of the buffers found at the first time has been freed.
  for (let i = 0; i < 2; i++) collect();
}
