import { Server } from '../server.ts';
import type { Batch, Source, Window } from '../source.ts';

/** Returns a response, bytes, or a value for JSON. Undefined is status 404. */
export type Respond = (path: string, params: URLSearchParams, body: Buffer) => unknown;

/** A server without a socket, for faults that real ones show only with other versions, settings or loads. */
export function fakeServer(respond: Respond, name = 'Source'): Server {
  const send: typeof fetch = async (url, init) => {
    const { pathname, searchParams } = new URL(String(url));
    const result = respond(pathname, searchParams, Buffer.from((init?.body ?? '') as string));
    if (result === undefined) return new Response('', { status: 404 });
    if (result instanceof Response) return result;
    return result instanceof Uint8Array ? new Response(new Uint8Array(result)) : Response.json(result);
  };
  return new Server({
    name,
    url: `http://${name.toLowerCase()}`,
    fetch: send,
    headers: {},
    advice: () => '',
    warn() {},
  });
}

export const failure = (status: number, text: string): Response => new Response(text, { status });

/** Reads a window as an import does. */
export async function readAll(source: Source, window: Window) {
  await source.blindSpots?.();
  const [batches, problems, notices]: [Batch[], string[], string[]] = [[], [], []];
  for await (const item of source.read(window)) {
    if ('problem' in item) problems.push(item.problem);
    else if ('notice' in item) notices.push(item.notice);
    else batches.push(item);
  }
  return { rows: batches.reduce((sum, { rows }) => sum + rows, 0), batches, problems, notices };
}
