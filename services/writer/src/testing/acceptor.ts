// An acceptor that follows a test's script, and the request of a querier.
import { type FlightClient, type FlightMessage, pathDescriptor } from '@signaldb/flight';
import { createSignalAppender, SeriesRegistry } from '@signaldb/otlp-rows';
import {
  callAction,
  type HotFilesAnswer,
  type HotFilesRequest,
  hotFiles,
  type LogStreamAck,
  type LsnRange,
  logStreamAck,
  logStreamMessage,
  logStreamOpened,
} from '@signaldb/protocol';
import { WakeUp } from '@signaldb/runtime';
import type { SignalName } from '@signaldb/tables';
import type { RecordBatch } from 'apache-arrow';

export interface LogRows {
  readonly tenant?: string;
  readonly table: string;
  readonly tableUuid?: string;
  readonly batch: RecordBatch;
  readonly firstLsn: number;
  readonly lastLsn: number;
  readonly runs: readonly (readonly [number, number])[];
  /** Present if the rows are points of numbered series. */
  readonly numbering?: number;
  /** The series that the points are the first to use. */
  readonly definitions?: RecordBatch | undefined;
  /** When the rows of each run were accepted. */
  readonly acceptedMs?: readonly number[];
  /** Whether a client waits until the rows are stored. */
  readonly isAwaited?: boolean;
  /** The repeat key of each LSN. Equal keys mean the same rows, whichever WAL brings them. */
  readonly repeatKeys?: readonly (readonly [number, string])[];
}

const defaultHour = 490_000;
let startedMs = Date.now();

/** A clock for which the spans of `spansOf` happen now. */
export const timeOfSpans = (): number => defaultHour * 3_600_000 + Date.now() - startedMs;

/** Test files share this module. Without a reset between them, the clock's hour would end during one of their tests. */
export function resetTimeOfSpans(): void {
  if (Date.now() - startedMs > 600_000) startedMs = Date.now();
}

/**
 * Creates spans for each LSN, two by default. Each span has a different trace id, which contains its LSN and its place.
 */
export function spansOf(
  lsns: readonly number[],
  options: {
    readonly spans?: number;
    readonly hour?: number;
    /** Calls with different numbers create different spans for the same LSNs. */
    readonly variant?: number;
    /** The value of the attribute `k`. */
    readonly attribute?: object;
    readonly attributes?: readonly object[];
    readonly tenant?: string;
  } = {},
): LogRows {
  const { spans = 2, hour = defaultHour, variant = 0, attribute = { stringValue: 'v' }, tenant } = options;
  const { attributes = [{ key: 'k', value: attribute }] } = options;
  const [rows] = sealed('traces', lsns, (lsn) => ({
    resourceSpans: [
      {
        resource: { attributes: [{ key: 'service.name', value: { stringValue: 'shop' } }] },
        scopeSpans: [
          {
            spans: Array.from({ length: spans }, (_, i) => ({
              traceId: `${lsn.toString(16).padStart(16, '0')}${i.toString(16).padStart(16, '0')}`,
              spanId: (variant * 2 ** 32 + lsn * 1000 + i + 1).toString(16).padStart(16, '0'),
              name: `span ${i} of ${lsn}`,
              startTimeUnixNano: String(BigInt(hour) * 3_600_000_000_000n + BigInt(lsn) * 1000n),
              endTimeUnixNano: String(BigInt(hour) * 3_600_000_000_000n + BigInt(lsn) * 1000n + 500n),
              attributes,
            })),
          },
        ],
      },
    ],
  }));
  return { ...rows!, ...(tenant !== undefined && { tenant }) };
}

/** The rows of one request of OTLP's JSON for each LSN, by table. */
export function sealed(signal: SignalName, lsns: readonly number[], request: (lsn: number) => object): LogRows[] {
  const appender = createSignalAppender({ signal, isNumbered: true });
  const source = { session: new SeriesRegistry().openSession('replay'), tenant: 'default' };
  for (const lsn of lsns) {
    appender.append(Buffer.from(JSON.stringify(request(lsn))), 'json', source);
    appender.commit(lsn);
  }
  return appender.seal();
}

export interface Ack {
  readonly lsn: number;
  readonly level: string;
  /** Only if it concerns a single table. */
  readonly table?: string;
}

/** The stream of a WAL to a writer. */
export interface ScriptedStream {
  readonly opened: Promise<{ readonly epoch: number; readonly marks: Readonly<Record<string, number>> }>;
  readonly acks: readonly Ack[];
  /** Acknowledgements with an error, for rows that won't be in their table. */
  readonly refused: readonly LogStreamAck[];
  /** The writer's reports of back-pressure. */
  readonly backPressure: readonly boolean[];
  /** Resolves when the writer has ended the stream without an error. Rejects with the error otherwise. */
  readonly ended: Promise<void>;
  send(...rows: readonly LogRows[]): void;
  through(lsn: number): void;
  raw(message: FlightMessage): void;
  /** Resolves when an LSN is acknowledged at a level. Rejects if the stream ends before. */
  acknowledged(lsn: number, level?: string): Promise<void>;
  /** Closes the sending side. */
  finish(): void;
  /** Breaks the connection. */
  breakOff(): void;
}

/** Asks a writer for its hot files as a querier does. The default tenant is `default`. */
export async function askHotFiles(client: FlightClient, request: Partial<HotFilesRequest>): Promise<HotFilesAnswer> {
  const [answer] = await callAction(client, hotFiles, { tenant: 'default', logs: {}, ...request });
  return answer!;
}

export function openStream(
  client: FlightClient,
  opening: {
    readonly logId: string;
    readonly epoch: number;
    readonly lostLsns?: readonly LsnRange[];
  },
): ScriptedStream {
  const queue: (FlightMessage | undefined)[] = [];
  const abort = new AbortController();
  const acks: Ack[] = [];
  const refused: LogStreamAck[] = [];
  const backPressure: boolean[] = [];
  const opened = Promise.withResolvers<{ epoch: number; marks: Readonly<Record<string, number>> }>();
  const queued = new WakeUp();
  const heard = new WakeUp();
  let isOver = false;
  const push = (message: FlightMessage | undefined) => {
    queue.push(message);
    queued.wake();
  };

  async function* outgoing(): AsyncGenerator<FlightMessage> {
    yield {
      descriptor: pathDescriptor('log', opening.logId),
      appMetadata: logStreamMessage.encode({
        kind: 'opening',
        logId: opening.logId,
        epoch: opening.epoch,
        acceptorId: `acceptor-${opening.logId}`,
        lostLsns: opening.lostLsns ?? [],
      }),
    };
    for (;;) {
      while (queue.length > 0) {
        const next = queue.shift();
        if (!next) return;
        yield next;
      }
      await Promise.race([
        queued.next,
        new Promise((resolve) => abort.signal.addEventListener('abort', resolve, { once: true })),
      ]);
      if (abort.signal.aborted) return;
    }
  }

  const ended = (async () => {
    try {
      let isFirst = true;
      for await (const { appMetadata } of client.doExchange(outgoing(), { signal: abort.signal })) {
        if (isFirst) opened.resolve(logStreamOpened.parse(appMetadata!));
        else {
          const ack = logStreamAck.parse(appMetadata!);
          if (ack.error) refused.push(ack);
          else if (ack.isCrowded !== undefined) backPressure.push(ack.isCrowded);
          else acks.push({ lsn: ack.lsn, level: ack.durabilityLevel, ...(ack.tableName && { table: ack.tableName }) });
        }
        isFirst = false;
        heard.wake();
      }
    } catch (error) {
      opened.reject(error);
      throw error;
    } finally {
      isOver = true;
      heard.wake();
    }
  })();
  ended.catch(() => {});
  opened.promise.catch(() => {});

  return {
    opened: opened.promise,
    acks,
    refused,
    backPressure,
    ended,
    send(...rows) {
      for (const { tenant = 'default', table, batch, definitions, repeatKeys = [], ...header } of rows) {
        const series = { kind: 'series', tenant, tableName: table, numbering: header.numbering! } as const;
        if (definitions) push({ batch: definitions, appMetadata: logStreamMessage.encode(series) });
        const message = { kind: 'batch', tenant, tableName: table, repeatKeys, ...header } as const;
        push({ batch, appMetadata: logStreamMessage.encode(message) });
      }
    },
    through: (lsn) => push({ appMetadata: logStreamMessage.encode({ kind: 'through', throughLsn: lsn }) }),
    raw: push,
    async acknowledged(lsn, level = 'iceberg_committed') {
      while (!acks.some((ack) => ack.level === level && ack.lsn >= lsn)) {
        if (isOver) await ended.then(() => Promise.reject(new Error('the stream ended well')));
        await heard.next;
      }
    },
    finish: () => push(undefined),
    breakOff: () => abort.abort(),
  };
}
