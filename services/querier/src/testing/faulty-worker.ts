// Stands in for a query thread whose engines fail. The ticket's query says what happens. It writes the messages of
// `Channel` itself, so that it can leave calls unanswered.
import { parentPort, threadId } from 'node:worker_threads';

const port = parentPort!;
const queries = new Map<number, string>();

port.on('message', ({ type, id, name, request }) => {
  if (name === 'usage') return port.postMessage({ type: 'result', id, result: { parts: {}, caches: [] } });
  if (name === 'answer') {
    queries.set(id, request.q);
    return port.postMessage({ type: 'call', id, name: 'list', request: request.q });
  }
  const q = queries.get(id);
  if (q === 'wait' && type !== 'abort') return;
  if (q === 'held' && type === 'abort') return;
  while (q === 'loop');
  if (q === 'crash') process.exit(1);
  port.postMessage({ type: 'result', id, result: { buffers: [], outcome: { reasons: [String(threadId)] } } });
});
