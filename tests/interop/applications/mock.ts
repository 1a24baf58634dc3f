// What the applications call: a language model with OpenAI's API, and a service of tax rates.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';

/** The model counts four characters as a token, and takes longer for a longer prompt. */
export async function startMock() {
  let isHanging = false;
  const server = createServer(async (request, response) => {
    if (request.url === '/rates') return void (isHanging || response.end());
    const tokens = Math.round((await text(request)).length / 4);
    await pause(tokens / 4);
    const message = { role: 'assistant', content: 'Your teapot is on its way.' };
    response.setHeader('content-type', 'application/json').end(
      JSON.stringify({
        ...{ id: 'chat-1', object: 'chat.completion', created: 1, model: 'small-1-2026' },
        choices: [{ index: 0, finish_reason: 'stop', message }],
        usage: { prompt_tokens: tokens, completion_tokens: 8, total_tokens: tokens + 8 },
      }),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    /** From now on, the service of tax rates never responds. */
    hang() {
      isHanging = true;
    },
    [Symbol.dispose]() {
      server.close().closeAllConnections();
    },
  };
}
