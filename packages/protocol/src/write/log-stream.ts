// The stream (DoExchange) by which an acceptor sends its write-ahead log (WAL) to a writer, and the writer's answers.
import { z } from 'zod';
import { lostRangesMax, repeatKeyCharsMax } from '../limits.ts';
import { answerMessage, type Content, fields, requestMessage, variants } from '../message.ts';
import { count, tenantName, text } from '../values.ts';

/** The first and the last LSN of some rows. */
export type LsnRange = readonly [first: number, last: number];

const opening = fields({
  logId: text,
  epoch: count,
  acceptorId: text,
  /** LSNs that the acceptor may have used and no longer has, for example because its folder was restored from an older copy. */
  lostLsns: z
    .array(z.tuple([count, count]))
    .max(lostRangesMax)
    .default([]),
  /** Always true. Without it, a writer of 0.7 sends no acknowledgements of single tables. */
  tableAcks: z.boolean().optional(),
});

const batch = fields({
  tenant: tenantName,
  tableName: text.max(255),
  /** Distinguishes a user's table from others of its name. Absent for the signals' tables. */
  tableUuid: text.optional(),
  firstLsn: count,
  lastLsn: count,
  /** How many rows belong to which LSN, in ascending order. The batch has all rows that these LSNs have in the table. */
  runs: z.array(z.tuple([count, count])).min(1),
  /** When the rows of each run were accepted, in milliseconds since 1970. Absent from acceptors of older versions. */
  acceptedMs: z.array(count).optional(),
  /**
   * By LSN: equal keys mean the same rows, which a client may have sent to another acceptor too. An LSN may have several keys.
   */
  repeatKeys: z.array(z.tuple([count, text.max(repeatKeyCharsMax)])).default([]),
  /** Whether a client waits until these rows are in the object store. */
  isAwaited: z.boolean().optional(),
  /** If present, the rows are points of metrics, with the numbers that their series have in this numbering. */
  numbering: count.optional(),
}).check(({ value, issues }) => {
  const { runs, firstLsn, lastLsn, acceptedMs = runs } = value;
  const refuse = (field: string, message: string) =>
    issues.push({ code: 'custom', input: value, path: [field], message });
  const lsns = [firstLsn - 1, ...runs.map(([lsn]) => lsn), lastLsn + 1];
  if (lsns.some((lsn, i) => i > 0 && lsn <= lsns[i - 1]!))
    refuse('runs', 'must be in the order of their LSNs, from first_lsn to last_lsn');
  if (acceptedMs.length !== runs.length) refuse('acceptedMs', 'must have one time for each run');
});

/** What an acceptor sends: first the opening, then batches, each followed at some point by how far the WAL was sent. */
export const logStreamMessage = requestMessage(
  'message of a log stream',
  variants({
    opening,
    batch,
    /**
     * Its batch has definitions of series, which come before their first points. A new numbering replaces the table's
     * earlier one.
     */
    series: fields({ tenant: tenantName, tableName: text.max(255), numbering: count }),
    /** Everything up to this LSN has been sent. */
    through: fields({
      throughLsn: count,
      /** Of the numberings up to `last`, only the `current` ones will be used again. */
      numberings: fields({ current: z.array(count), last: count }).optional(),
      /** Whether the acceptor has just rejected a request for lack of time. */
      isOverloaded: z.boolean().optional(),
    }),
  }),
);
export type LogStreamMessage = Content<typeof logStreamMessage>;
export type LogStreamOpening = Extract<LogStreamMessage, { kind: 'opening' }>;
export type SeriesHeader = Extract<LogStreamMessage, { kind: 'series' }>;
export type BatchHeader = Extract<LogStreamMessage, { kind: 'batch' }>;

/** The writer's first answer: it has taken the log. */
export const logStreamOpened = answerMessage(
  'answer to the opening of a log stream',
  fields({
    logId: text,
    epoch: count,
    /** The highest LSN that the snapshot of each table covers, by tenant, name and UUID of the table. */
    marks: z.record(z.string(), count).default({}),
    /** Always true. Without it, an acceptor of 0.7 sends metrics as complete rows. */
    series: z.boolean().optional(),
  }),
);

/** What a writer confirms of all rows up to an LSN: they were received, stored, or committed. */
export const logStreamLevels = ['memory', 'object_storage', 'iceberg_committed'] as const;
export type LogStreamLevel = (typeof logStreamLevels)[number];

/** The writer's further answers. */
export const logStreamAck = answerMessage(
  'acknowledgement of a log stream',
  fields({
    lsn: count,
    durabilityLevel: z.enum(logStreamLevels),
    timestampUs: count.optional(),
    /**
     * Why rows of the table below, from `firstLsn` to `lsn`, will not be in it. Empty: all rows up to `lsn` have the level, or
     * those of the table alone if the acknowledgement names one.
     */
    error: z.string().default(''),
    tenant: z.string().optional(),
    tableName: z.string().optional(),
    tableUuid: z.string().optional(),
    firstLsn: count.optional(),
    /**
     * Sent when it changes: whether series take more than their part of the writer's memory, and which tenants should get
     * no new ones.
     */
    seriesMemory: fields({ isShort: z.boolean(), fullTenants: z.array(z.string()) }).optional(),
    /** Sent when it changes: whether so many rows wait for their hot files that the writer will soon take no more. */
    isCrowded: z.boolean().optional(),
  }),
);
export type LogStreamAck = Content<typeof logStreamAck>;
/** What a writer tells its acceptors about its memory for series. */
export type SeriesMemory = NonNullable<LogStreamAck['seriesMemory']>;

/** The message of the status UNAVAILABLE with which a writer ends its streams at a planned stop. */
export const writerStopping = 'the writer is shutting down';
