import type { Envelope, EnvelopeVisitor } from './envelope.ts';
import type { TableBuilder } from './table-builder.ts';

/** Items of a request that were rejected while the others were accepted (OTLP's partial success). */
export interface Rejection {
  readonly count: number;
  /** What is wrong with the first. */
  readonly fault: string;
  /** The position of the first one in the request. */
  readonly offset: number;
}

/** The common part of the decoders of all signals: their tables, and the rejected items. */
export abstract class SignalDecoder implements EnvelopeVisitor {
  readonly tables: readonly TableBuilder[];
  #rejection: Rejection | undefined;

  constructor(tables: readonly TableBuilder[]) {
    this.tables = tables;
  }

  abstract item(envelope: Envelope, start: number, end: number): void;

  /** Called when the rows of a request are committed or rolled back. Only committed ones have a time of arrival. */
  finishRequest(_arrivalMs?: number, _lsn?: number): void {}

  leaveScope(envelope: Envelope): void {
    for (const table of this.tables) table.leaveScope(envelope);
  }

  leaveResource(envelope: Envelope): void {
    for (const table of this.tables) table.leaveResource(envelope);
  }

  protected reject(fault: string, offset: number): void {
    const { count, ...first } = this.#rejection ?? { count: 0, fault, offset };
    this.#rejection = { ...first, count: count + 1 };
  }

  /** The items that were rejected since the last call. */
  takeRejection(): Rejection | undefined {
    const rejection = this.#rejection;
    this.#rejection = undefined;
    return rejection;
  }
}
