import { AsyncLocalStorage } from 'node:async_hooks';
import http from 'node:http';
import https from 'node:https';
import type { Signer } from './s3-credentials.ts';
import { isGoogleAnswer } from './s3-providers.ts';

/** Why S3 refused a request: its error code and a sentence. */
export interface Refusal {
  readonly code: string;
  readonly message: string;
}

/** The parts of S3's answer that `minio` hides in its own errors. */
export interface Answer {
  readonly status: number;
  /** Set for statuses whose body `minio` doesn't read. */
  readonly refusal?: Refusal | undefined;
  /** The region of the bucket, if the answer names it. */
  readonly bucketRegion?: string | undefined;
}

/** The state of one attempt of a call while `minio` sends its requests. */
export interface Attempt {
  readonly signal: AbortSignal;
  /** The credentials that signed the last request. */
  signer?: Signer | undefined;
  /** Replaces the headers of a request that `minio` has signed. */
  signAgain?: ((request: http.RequestOptions) => http.OutgoingHttpHeaders) | undefined;
  /** The last answer, if one came. */
  answer?: Answer | undefined;
}

export interface S3Transport {
  readonly agent: http.Agent;
  /** Whether any answer came from Google Cloud Storage. */
  hasMetGoogle(): boolean;
  request(options: http.RequestOptions, answered: (response: http.IncomingMessage) => void): http.ClientRequest;
  /** Runs `send` and assigns all of its requests to this attempt. */
  during<T>(attempt: Attempt, send: () => Promise<T>): Promise<T>;
}

export interface S3TransportOptions {
  readonly secure: boolean;
  readonly connectionsMax: number;
  /** A request is aborted if no byte was sent or received for this time. */
  readonly silenceMsMax: number;
}

/** minio discards these answers without reading them. The reason would be lost, and their sockets would stay in use. */
const unreadByMinio = new Set([408, 429, 499, 500, 502, 503, 504, 520]);
const refusalBytesMax = 64 * 1024;
/** Node's time limit begins once a socket is connected. This one lets TCP repeat a lost handshake twice. */
const connectMsMax = 3100;

/**
 * Sends requests for `minio` and adds what it lacks: time-outs, cancellation, a limit on connections, and the reasons
 * of refusals.
 */
export function createS3Transport(options: S3TransportOptions): S3Transport {
  const current = new AsyncLocalStorage<Attempt>();
  const { request, Agent } = options.secure ? https : http;
  const agent = new Agent({ keepAlive: true, maxSockets: options.connectionsMax, scheduling: 'lifo' });
  let hasMetGoogle = false;
  return {
    agent,
    hasMetGoogle: () => hasMetGoogle,
    request(requestOptions, answered) {
      const attempt = current.getStore();
      if (attempt) attempt.signer = signerOf(requestOptions.headers as http.OutgoingHttpHeaders);
      const headers = attempt?.signAgain?.(requestOptions) ?? requestOptions.headers;
      const outgoing = request({ ...requestOptions, headers, agent, signal: attempt?.signal }, (response) => {
        const status = response.statusCode ?? 0;
        hasMetGoogle ||= isGoogleAnswer(response.headers);
        if (attempt) attempt.answer = { status, bucketRegion: response.headers['x-amz-bucket-region'] as string };
        if (!unreadByMinio.has(status)) return answered(response);
        void readRefusal(response, requestOptions.method).then((refusal) => {
          if (attempt) attempt.answer = { status, refusal };
          answered(response);
        });
      });
      outgoing.setTimeout(options.silenceMsMax, () => {
        // The idle connections have probably died with this one, and the next attempt would wait as long on each.
        for (const socket of Object.values(agent.freeSockets).flat()) socket?.destroy();
        outgoing.destroy(new Error(`no response within ${options.silenceMsMax} ms`));
      });
      outgoing.once('socket', (socket) => {
        if (!socket.connecting) return;
        const giveUp = () => outgoing.destroy(new Error(`no connection within ${connectMsMax} ms`));
        const timer = setTimeout(giveUp, connectMsMax);
        socket.once('connect', () => clearTimeout(timer)).once('close', () => clearTimeout(timer));
      });
      return outgoing;
    },
    during: (attempt, send) => current.run(attempt, send),
  };
}

function signerOf(headers: http.OutgoingHttpHeaders): Signer | undefined {
  const accessKey = /Credential=([^/]+)/.exec(String(headers.authorization))?.[1];
  const sessionToken = headers['x-amz-security-token'] as string | undefined;
  return accessKey === undefined ? undefined : { accessKey, sessionToken };
}

/** Reads the error document of an answer. The answer to HEAD has none, and its 503 usually means that S3 throttles. */
async function readRefusal(response: http.IncomingMessage, method: string | undefined): Promise<Refusal | undefined> {
  let text = '';
  try {
    for await (const chunk of response.setEncoding('utf8')) {
      text += chunk;
      if (text.length > refusalBytesMax) break;
    }
  } catch {
    // The connection broke, but the part that was received may contain the reason.
  }
  const code = /<Code>([\w.-]{1,100})<\/Code>/.exec(text)?.[1];
  if (code) return { code, message: /<Message>([^<]{1,500})<\/Message>/.exec(text)?.[1] ?? code };
  if (response.statusMessage === 'Slow Down') return { code: 'SlowDown', message: 'Slow Down' };
  return method === 'HEAD' && response.statusCode === 503
    ? { code: 'SlowDown', message: 'throttled or unavailable' }
    : undefined;
}
