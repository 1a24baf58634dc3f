import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { recordBatchOf } from '@signaldb/flight';
import { remoteWritePayload, SeriesRegistry } from '@signaldb/otlp-rows';
import { remoteWriteProtobuf, type SentSeries } from '@signaldb/otlp-rows/testing/remote-write';
import { type Log, type LogRecord, openLog, WalError } from '@signaldb/wal';
import { Field, Int64, Schema, Utf8, vectorFromArray } from 'apache-arrow';
import { traceRequest } from '../testing/spans.ts';
import { DefinedNames } from '../testing/stand-in-writer.ts';
import { arrowKind, encodeArrowPayload, otlpKind, remoteWriteKinds } from '../wal/log-record.ts';
import { chunksAfter } from './chunk-source.ts';
import { type Chunk, createLiveBuffer, type LiveBuffer } from './live-buffer.ts';

const limits = { rowsMax: 10, bytesMax: 1e7, ageMsMax: 5, waitingBytesMax: 1e8, attributeColumnsMax: 10 };

let dir: string;
let log: Log;
let live: LiveBuffer;
let stop: AbortController;
let undecodable: LogRecord[];
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'cuts-'));
  log = await openLog({ dir });
  live = createLiveBuffer(limits, log);
  stop = new AbortController();
  undecodable = [];
});
afterEach(async () => {
  stop.abort();
  await log.close();
  await rm(dir, { recursive: true });
});

/** Decodes a request and writes it to the log, as the acceptor does. */
async function take(...names: string[]): Promise<void> {
  const body = traceRequest(names).protobuf;
  const staged = live.stage('t', 'traces', body, 'protobuf');
  const logged = log.append({ kind: otlpKind('traces', 'protobuf'), tenant: 't', payload: body });
  staged.commit(logged);
  await logged.durable;
}

const chunks = (after = 0) =>
  chunksAfter(
    { log, live, limits, onUndecodable: async (record) => void undecodable.push(record), onWaiting: () => {} },
    after,
    stop.signal,
  );

const namesOf = (chunk: Chunk) => chunk.batches.flatMap(({ batch }) => [...batch.getChild('name')!]);

/** Reads cuts until one of them has the name `last`. Returns all names in order. */
async function namesUntil(last: string, source: AsyncIterable<Chunk>, seen: (chunk: Chunk) => unknown = () => {}) {
  const names: unknown[] = [];
  for await (const chunk of source) {
    names.push(...namesOf(chunk));
    await seen(chunk);
    if (names.includes(last)) return names;
  }
  return names;
}

const numbered = (count: number) => Array.from({ length: count }, (_, i) => `s${i + 1}`);

describe('the cuts of a log', () => {
  it('come from the disk first and then from memory, each row once', async () => {
    for (const name of numbered(35)) await take(name);
    const taking = { more: true };
    const names = await namesUntil('s70', chunks(), async () => {
      if (!taking.more) return;
      taking.more = false;
      for (let i = 36; i <= 70; i++) await take(`s${i}`);
    });
    expect(names).toEqual(numbered(70));
  });

  it('begin behind the LSN that was asked for', async () => {
    for (const name of numbered(20)) await take(name);
    expect(await namesUntil('s20', chunks(15))).toEqual(['s16', 's17', 's18', 's19', 's20']);
  });

  it('go back to the disk when memory gives up', async () => {
    const modes: string[] = [];
    const source = chunksAfter(
      { log, live, limits, onUndecodable: async () => {}, onWaiting: () => {}, onMode: (mode) => modes.push(mode) },
      0,
      stop.signal,
    );
    const reading = namesUntil('s40', source);
    for (const name of numbered(40)) {
      await take(name);
      if (name === 's13' || name === 's27') live.close();
    }
    expect(await reading).toEqual(numbered(40));
    expect(modes.filter((mode) => mode === 'replay').length).toBeGreaterThan(1);
  });

  it('wait for the disk before they are given out', async () => {
    const source = chunks()[Symbol.asyncIterator]();
    const first = source.next();
    await new Promise((resolve) => setTimeout(resolve, 5));
    const taken = take('s1');
    live.flush();
    const { value } = await first;
    expect([namesOf(value as Chunk), log.durableLsn]).toEqual([['s1'], 1]);
    await taken;
  });

  it('give a reader who waits what is on disk, without the requests that have come since', async () => {
    live = createLiveBuffer({ ...limits, ageMsMax: 60_000 }, log);
    const source = chunks()[Symbol.asyncIterator]();
    const first = source.next();
    while (!live.isOpen) await new Promise(setImmediate);
    await take('s1');
    await take('s2');
    const taken = take('s3', 's4');
    live.flush();
    const found = [await first, await source.next()].map(({ value }) => value as Chunk);
    expect(found.map((chunk) => [...namesOf(chunk), chunk.throughLsn])).toEqual([
      ['s1', 's2', 2],
      ['s3', 's4', 3],
    ]);
    const runs = found.map(({ batches: [batch] }) => [batch!.firstLsn, batch!.lastLsn, ...batch!.runs.flat()]);
    expect(runs).toEqual([
      [1, 2, 1, 1, 2, 1],
      [3, 3, 3, 2],
    ]);
    await taken;
  });

  it('pass over what cannot be decoded any more, and say so', async () => {
    await take('s1');
    await log.append({ kind: 1, tenant: 't', payload: Buffer.from([0x0a, 0xff]) }).durable;
    await log.append({ kind: 99, tenant: 't', payload: Buffer.from('?') }).durable;
    await log.append({ kind: arrowKind, tenant: 't', payload: Buffer.from([1, 2, 3, 4, 5]) }).durable;
    await take('s2');
    expect(await namesUntil('s2', chunks())).toEqual(['s1', 's2']);
    expect(undecodable.map(({ lsn }) => lsn)).toEqual([2, 3, 4]);
  });

  it('end before a damaged record until a copy of it can be read', async () => {
    for (const name of numbered(5)) await take(name);
    let attempts = 0;
    const reader: Pick<Log, 'read' | 'durableLsn' | 'nextLsn' | 'whenDurable'> = {
      durableLsn: 5,
      nextLsn: 6,
      whenDurable: async () => {},
      async *read(fromLsn, o) {
        for await (const record of log.read(fromLsn, o)) {
          if (record.lsn === 3 && ++attempts < 3) throw new WalError('UNAVAILABLE', 'the holder is unavailable');
          yield record;
        }
      },
    };
    const problems: string[] = [];
    const onWaiting = ({ message }: Error) => void problems.push(message);
    const source = chunksAfter({ log: reader, live, limits, onUndecodable: async () => {}, onWaiting }, 0, stop.signal);
    const through: number[] = [];
    expect(await namesUntil('s5', source, ({ throughLsn }) => through.push(throughLsn))).toEqual(numbered(5));
    expect([through, problems]).toEqual([[2, 5], ['the holder is unavailable']]);
  });

  it('hold requests in JSON and batches of users’ tables, too', async () => {
    const { json } = traceRequest(['from json']);
    await log.append({ kind: otlpKind('traces', 'json'), tenant: 't', payload: json }).durable;
    const schema = new Schema([new Field('name', new Utf8(), true), new Field('n', new Int64(), true)]);
    const columns = [
      vectorFromArray(['from arrow', null], new Utf8()).data[0]!,
      vectorFromArray([1n, 2n], new Int64()).data[0]!,
    ];
    const payload = encodeArrowPayload({ table: 'mine' }, recordBatchOf(schema, columns, 2));
    await log.append({ kind: arrowKind, tenant: 't', payload }).durable;
    const found: string[] = [];
    for await (const { batches } of chunks()) {
      for (const { table, batch, runs } of batches)
        found.push(`${table} ${JSON.stringify(runs)} ${batch.getChild('name')!.get(0)}`);
      if (found.length > 1) break;
    }
    expect(found.sort()).toEqual(['mine [[2,2]] from arrow', 'traces [[1,1]] from json']);
  });
});

describe('the cuts of metrics', () => {
  let nowMs: number;
  let source: AsyncGenerator<Chunk, void>;
  let writer: DefinedNames;
  beforeEach(() => {
    nowMs = Date.now();
    live = createLiveBuffer(
      { ...limits, ageMsMax: 60_000 },
      log,
      undefined,
      new SeriesRegistry({ nowMs: () => nowMs }),
    );
    source = chunksAfter({ log, live, limits, onUndecodable: async () => {}, onWaiting() {} }, 0, stop.signal);
    writer = new DefinedNames();
  });

  /** Takes a sample for each letter. */
  function takeSamples(names: string): Promise<void> {
    const series = [...names].map((name): SentSeries => ({ labels: { __name__: name }, samples: [[nowMs, 1]] }));
    const payload = remoteWritePayload(remoteWriteProtobuf(series, 1), { arrivalMs: nowMs, isSnappy: false });
    const staged = live.stage('t', 'metrics', payload, 'remote-write-1');
    const logged = log.append({ kind: remoteWriteKinds['remote-write-1'], tenant: 't', payload });
    staged.commit(logged);
    return logged.durable;
  }

  /** Reads the next chunk with rows. Returns the names of its definitions and of its points. */
  async function next(): Promise<string[]> {
    live.flush();
    const [rows] = ((await source.next()).value as Chunk).batches;
    if (!rows) return next();
    const { definitions, batch } = rows;
    const header = { kind: 'series', tenant: 't', tableName: rows.table, numbering: rows.numbering! } as const;
    if (definitions) writer.add(header, definitions);
    return [[...(definitions?.getChild('name') ?? [])].join(''), writer.namesOf(header, batch).join('')];
  }

  it('define a series again only if its definition may have been dropped', async () => {
    await takeSamples('ab');
    expect(await next()).toEqual(['ab', 'ab']);
    await takeSamples('bc');
    live.close();
    expect(await next()).toEqual(['c', 'bc']);
    await takeSamples('acd');
    const taken = takeSamples('de');
    expect([await next(), await next()]).toEqual([
      ['de', 'acd'],
      ['', 'de'],
    ]);
    await taken;
  });

  it('never go back to a numbering that a replay has replaced', async () => {
    await takeSamples('abcdefghij');
    await takeSamples('a');
    expect(await next()).toEqual(['abcdefghij', 'abcdefghij']);
    nowMs += 6 * 60_000;
    await takeSamples('b');
    nowMs += 6 * 60_000;
    live.series.sweep();
    expect([await next(), await next()]).toEqual([
      ['a', 'a'],
      ['b', 'b'],
    ]);
  });
});
