import { threadId } from 'node:worker_threads';
import { serveThread } from '../threads/index.ts';

serveThread({
  id: () => threadId,
  fail: () => Promise.reject(new RangeError('too far')),
  crash: () => process.exit(3),
  loop() {
    for (;;);
  },
});
