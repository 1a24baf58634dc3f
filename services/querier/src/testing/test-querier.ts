import { join } from 'node:path';
import type { CallContext, FlightAction, FlightMessage } from '@signaldb/flight';
import { Metadata } from '@signaldb/grpc';
import {
  type Action,
  callAction,
  type QueryOutcome,
  queryOutcome,
  type Ticket,
  type TicketOf,
  ticketMessage,
} from '@signaldb/protocol';
import { createLogger, createMetrics, MemoryBudget } from '@signaldb/runtime';
import type { RecordBatch, Schema } from 'apache-arrow';
import { type QuerierConfig, querierConfig } from '../config.ts';
import { createEngine, type Engine } from '../create-engine.ts';
import type { TestWorld } from './test-world.ts';

const defaults = { tenant: 'default', limit: 10_000, spss: 3 };

/** A ticket in which the fields of `defaults` are optional. */
export type TestTicket = Ticket extends infer T
  ? T extends Ticket
    ? Omit<T, keyof typeof defaults> & Partial<Pick<T, keyof typeof defaults & keyof T>>
    : never
  : never;

export interface Answer {
  readonly schema: Schema | undefined;
  readonly batches: readonly RecordBatch[];
  /** Rows as plain objects, for comparisons. */
  readonly rows: readonly Record<string, unknown>[];
  readonly outcome: QueryOutcome;
  readonly messages: readonly FlightMessage[];
}

/** A querier with the data of a test, called as a router calls it. */
export class TestQuerier {
  readonly engine: Engine;
  readonly metrics = createMetrics();
  readonly logger = createLogger({ name: 'test', level: 'silent' });

  constructor(world: TestWorld, config: Partial<QuerierConfig> = {}, dataDir = join(world.dir, 'querier')) {
    this.engine = createEngine(
      {
        config: { ...querierConfig.parse({}), ...config },
        memory: new MemoryBudget({ services: ['querier'] }),
        dataDir,
        logger: this.logger,
        metrics: this.metrics,
        catalog: world.catalog,
        store: world.store,
      },
      world.cluster,
    );
  }

  stream(ticket: TestTicket, signal: AbortSignal): AsyncIterable<FlightMessage> {
    const bytes = ticketMessage.encode({ ...defaults, ...ticket } as Ticket);
    return this.engine.service.doGet!(bytes, contextOf(signal));
  }

  async get(ticket: TestTicket, signal = new AbortController().signal): Promise<Answer> {
    const messages: FlightMessage[] = [];
    for await (const message of this.stream(ticket, signal)) messages.push(message);
    const batches = messages.flatMap(({ batch }) => (batch ? [batch] : []));
    return {
      schema: messages.find(({ schema }) => schema)?.schema,
      batches,
      rows: batches.flatMap((batch) => batch.toArray().map((row) => row.toJSON())),
      // Read only on request, because a statement that writes may have none.
      get outcome() {
        return queryOutcome.parse(messages.at(-1)!.appMetadata!);
      },
      messages,
    };
  }

  sql(sql: string, ticket: Partial<TicketOf<'sql'>> = {}): Promise<Answer> {
    return this.get({ sql, ...ticket, kind: 'sql' });
  }

  /** Calls an action. The default tenant is `default`. */
  call<Request, Result>(
    action: Action<Request, Result>,
    request: Omit<Request, 'tenant'> & { tenant?: string },
  ): Promise<Result[]> {
    return callAction(this, action, { tenant: 'default', ...request } as Request);
  }

  doAction(action: FlightAction): AsyncIterable<Uint8Array> {
    return this.engine.service.doAction!(action, contextOf(new AbortController().signal));
  }

  close(): Promise<void> {
    return this.engine.close();
  }
}

function contextOf(signal: AbortSignal): CallContext {
  return { metadata: new Metadata(), responseHeaders: new Metadata(), signal, peer: 'test', transport: 'inproc' };
}
