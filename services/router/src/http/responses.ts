// Responses that the HTTP APIs have in common.
import { Readable } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import type { FastifyReply, FastifyRequest } from 'fastify';

export const sendText = (reply: FastifyReply, status: number, text: string): FastifyReply =>
  reply.code(status).type('text/plain; charset=utf-8').send(text);

/** Joins parts to chunks. It returns the last one, which alone may be shorter than `lengthMin`. */
function* chunksOf(parts: Iterable<string>, lengthMin: number): Generator<string, string> {
  let text = '';
  for (const part of parts) {
    text += part;
    if (text.length < lengthMin) continue;
    yield text;
    text = '';
  }
  return text;
}

async function* paced(first: string, rest: Generator<string, string>): AsyncGenerator<string> {
  yield first;
  for (let isDone = false; !isDone; await setImmediate()) {
    const { done, value } = rest.next();
    yield value;
    isDone = done === true;
  }
}

/** The body of a response. A large one is a stream that makes its parts as they are sent, and lets other requests run. */
export function bodyOf(parts: Iterable<string>, chunkLengthMin: number): string | Readable {
  const chunks = chunksOf(parts, chunkLengthMin);
  const first = chunks.next();
  return first.done ? first.value : Readable.from(paced(first.value, chunks), { highWaterMark: 2 });
}

/** The message of the status 404. */
export const noEndpoint = ({ method, url }: FastifyRequest, advice: string): string =>
  `there is no ${method} ${url.split('?')[0]}; ${advice}`;

/** Clients enable features by the version of an API, so it comes first. SignalDB's own version follows. */
export const buildInfo = (apiVersion: string, version: string) => ({
  version: `${apiVersion}+signaldb.${version}`,
  ...{ revision: '', branch: '', buildUser: '', buildDate: '', goVersion: '' },
});
