import { Semaphore } from './semaphore.ts';

/** Runs the tasks of each key one at a time, in the order of their arrival. Tasks of different keys don't wait for each other. */
export class KeyedMutex {
  readonly #queues = new Map<string, { readonly semaphore: Semaphore; tasks: number }>();

  async run<T>(key: string, task: () => Promise<T>): Promise<T> {
    const queue = this.#queues.get(key) ?? { semaphore: new Semaphore(), tasks: 0 };
    this.#queues.set(key, queue);
    queue.tasks++;
    try {
      return await queue.semaphore.run(task);
    } finally {
      if (--queue.tasks === 0) this.#queues.delete(key);
    }
  }
}
