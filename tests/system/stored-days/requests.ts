// Sends the month's rows by OTLP and remote write.
import { WireWriter } from '@signaldb/otlp';
import { encodeRemoteWrite, remoteWriteHeaders } from '@signaldb/otlp-rows/testing/remote-write';
import { postUntilAccepted, protobufHeaders } from '../../../bench/kit/sender.ts';
import { committed } from '../../../bench/kit/system.ts';
import { waitFor } from '../../../bench/subjects/wait-for.ts';
import {
  day,
  durationUsOf,
  type Grid,
  gridsOf,
  hasChild,
  idWordOf,
  isFailed,
  lineOf,
  type Month,
  podOf,
  pods,
  rowsPerTinyFile,
  type Signal,
  sampleOf,
  sampleSeconds,
  services,
  timeUsOf,
} from './rows.ts';

/** With these settings, files stay as they were committed. Maintenance would merge the tiny ones away. */
export const keepFiles = {
  SIGNALDB_WRITER_COMPACT_FILE_BYTES_MAX: '1',
  SIGNALDB_WRITER_MERGED_HOURS_BYTES_MAX: '0',
  SIGNALDB_WRITER_MAINTENANCE_INTERVAL_MS: '0',
} as const;

/** With this, each request becomes one commit, with one file for each of its hours. */
export const commitEachRequest = {
  SIGNALDB_WRITER_COMMIT_INTERVAL_MS: '1',
} as const;

/** The rows of a tiny file have 80 attributes together, so the file has about 100 columns. */
const attributesPerRow = 4;

const numbers = (count: number, first = 0): number[] => Array.from({ length: count }, (_, i) => first + i);

class RequestWriter extends WireWriter {
  message(field: number, write: () => void): void {
    const start = this.open(field);
    write();
    this.close(start);
  }

  text(field: number, text: string): void {
    this.message(field, () => this.latin1(text));
  }

  attribute(field: number, key: string, value: string): void {
    this.message(field, () => {
      this.text(1, key);
      this.message(2, () => this.text(1, value));
    });
  }

  attributesOf(field: number, row: number): void {
    for (const n of numbers(attributesPerRow, attributesPerRow * (row % rowsPerTinyFile)))
      this.attribute(field, `app.field${n}`, `value-${row}`);
  }

  time(field: number, us: number): void {
    const low = (us % 2 ** 32) * 1000;
    this.tag(field, 1);
    this.fixed64(low % 2 ** 32, Math.floor(us / 2 ** 32) * 1000 + Math.floor(low / 2 ** 32));
  }

  span(grid: Grid, row: number, depth: 0 | 1): void {
    this.message(1, () => {
      for (let word = 0; word < 4; word++) this.fixed32(idWordOf(row, word));
    });
    this.message(2, () => this.fixed64(row, 1 + depth));
    if (depth > 0) this.message(4, () => this.fixed64(row, 1));
    this.text(5, depth > 0 ? 'query' : 'request');
    this.integerField(6, 2 + depth);
    this.time(7, timeUsOf(grid, row) + depth);
    this.time(8, timeUsOf(grid, row) + durationUsOf(row));
    this.attributesOf(9, row);
    if (depth === 0 && isFailed(row)) this.message(15, () => this.integerField(3, 2));
  }

  traces(grid: Grid, row: number): void {
    this.message(2, () => this.span(grid, row, 0));
    if (hasChild(row)) this.message(2, () => this.span(grid, row, 1));
  }

  logs(grid: Grid, row: number): void {
    this.message(2, () => {
      this.time(1, timeUsOf(grid, row));
      this.integerField(2, isFailed(row) ? 17 : 9);
      this.message(5, () => this.text(1, lineOf(row)));
      this.attributesOf(6, row);
    });
  }
}

/** Where rows are sent. */
export interface Target {
  readonly otlpHttpUrl: string;
  readonly tempoUrl: string;
  readonly catalogUrl: string;
  readonly tenant: string;
}

function sendRows(target: Target, signal: Signal, grid: Grid, rows: readonly number[]): Promise<void> {
  const out = new RequestWriter();
  for (const [pod, own] of Map.groupBy(rows, podOf))
    out.message(1, () => {
      out.message(1, () => {
        out.attribute(1, 'service.name', `service-${pod % services}`);
        out.attribute(1, 'k8s.pod.name', `pod-${pod}`);
      });
      out.message(2, () => {
        for (const row of own) out[signal](grid, row);
      });
    });
  const headers = { ...protobufHeaders, 'x-scope-orgid': target.tenant };
  return postUntilAccepted(`${target.otlpHttpUrl}/v1/${signal}`, headers, out.written);
}

async function inOneCommit(target: Target, table: string, send: () => Promise<void>): Promise<void> {
  const countRows = async (): Promise<number> => (await committed(target, table, target.tenant)).rows;
  const before = await countRows();
  await send();
  await waitFor(`a commit of ${table}`, async () => (await countRows()) > before, 150);
}

/** Sends the rows of one day's tiny files, and its samples. Begin with the oldest day; the last one is 0. */
export async function sendDay(target: Target, month: Month, daysAgo: number): Promise<void> {
  /** The commits of this day that an interrupted run has made. */
  const commitsOf = async (table: string, perDay: number): Promise<number> =>
    Math.floor((await committed(target, table, target.tenant)).files / 24) - perDay * (month.days - 1 - daysAgo);
  async function sendFiles(signal: Signal): Promise<void> {
    const files = month.filesPerHour[signal];
    for (let file = files - 1 - (await commitsOf(signal, files)); file >= 0; file--) {
      const rowsOf = (hoursAgo: number): number[] =>
        numbers(rowsPerTinyFile, rowsPerTinyFile * (hoursAgo * files + file));
      const rows = numbers(24, 24 * daysAgo).flatMap(rowsOf);
      await inOneCommit(target, signal, () => sendRows(target, signal, gridsOf(month, signal)[0], rows));
    }
  }
  const seconds = numbers(day / sampleSeconds).map((i) => month.end - (daysAgo + 1) * day + i * sampleSeconds);
  const series = numbers(pods).map((pod) => ({
    labels: { __name__: 'queue_length', job: `service-${pod % services}`, pod: `pod-${pod}` },
    samples: seconds.map((second) => [1000 * second, sampleOf(pod, second)] as const),
  }));
  const headers = { ...remoteWriteHeaders[1], 'x-scope-orgid': target.tenant };
  const written =
    (await commitsOf('metrics_gauge', 1)) > 0 ||
    inOneCommit(target, 'metrics_gauge', () =>
      postUntilAccepted(`${target.tempoUrl}/api/v1/write`, headers, encodeRemoteWrite(series, 1)),
    );
  await Promise.all([sendFiles('traces'), sendFiles('logs'), written]);
}
