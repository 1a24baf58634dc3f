import type { RecordBatch, Schema } from 'apache-arrow';
import { malformed } from '../ipc-error.ts';
import { defaultIpcLimits, type IpcLimits } from '../limits.ts';
import { recordBatchOf } from '../record-batch.ts';
import { BatchBuffers } from './buffers.ts';
import { Dictionaries } from './dictionaries.ts';
import { type IpcMessage, MessageKind, readMessage } from './message.ts';
import { type ColumnSource, readColumns, readDictionaryValues } from './read-columns.ts';
import { readSchema } from './read-schema.ts';

/** The content of an IPC message. Both fields are absent for a dictionary. */
export interface IpcContent {
  readonly schema?: Schema;
  readonly batch?: RecordBatch;
  /** For a batch, whether its body was compressed. */
  readonly isCompressed?: boolean;
}

const [recentSchemasMax, recentSchemaBytesMax] = [32, 32 << 10];

/**
 * Decodes the IPC messages of one stream, in order. All values are checked before they are used. Batches are views of
 * the given bytes. A new schema replaces the previous one and its dictionaries. Throws IpcError.
 */
export class IpcDecoder {
  readonly #limits: IpcLimits;
  #schema: Schema | undefined;
  #dictionaries: Dictionaries;
  /** A stream to several tables repeats their schemas, each of which costs more to read than a small batch. */
  readonly #recentSchemas: { readonly header: Buffer; readonly schema: Schema }[] = [];

  constructor(limits: Partial<IpcLimits> = {}) {
    this.#limits = { ...defaultIpcLimits, ...limits };
    this.#dictionaries = new Dictionaries(new Map(), this.#limits);
  }

  decode(header: Uint8Array, body: Uint8Array): IpcContent {
    const known = this.#recentSchemas.find((one) => one.header.length === header.length && one.header.equals(header));
    if (known) return { schema: this.#replaceSchema(known.schema) };
    const content = this.decodeMessage(this.readMessage(header), body);
    if (content.schema && header.length <= recentSchemaBytesMax) {
      this.#recentSchemas.unshift({ header: Buffer.from(header), schema: content.schema });
      this.#recentSchemas.splice(recentSchemasMax);
    }
    return content;
  }

  /** Reads only the envelope, for `decodeMessage`. */
  readMessage(header: Uint8Array): IpcMessage {
    return readMessage(header, this.#limits.headerBytesMax);
  }

  decodeMessage(message: IpcMessage, body: Uint8Array): IpcContent {
    if (message.bodyLength > body.length) {
      throw malformed(`the message announces a body of ${message.bodyLength} bytes, but it has ${body.length}`);
    }
    switch (message.kind) {
      case MessageKind.schema:
        return { schema: this.#replaceSchema(readSchema(message.header, this.#limits)) };
      case MessageKind.recordBatch:
        return this.#decodeBatch(message, body);
      case MessageKind.dictionaryBatch:
        this.#decodeDictionary(message, body);
        return {};
      default:
        throw malformed(`IPC messages of kind ${message.kind} are not allowed in a stream of batches`);
    }
  }

  #replaceSchema(schema: Schema): Schema {
    this.#schema = schema;
    this.#dictionaries = new Dictionaries(schema.dictionaries, this.#limits);
    return schema;
  }

  #decodeBatch(message: IpcMessage, body: Uint8Array): IpcContent {
    const schema = this.#schema;
    if (!schema) throw malformed('a record batch came before its schema');
    const buffers = new BatchBuffers(message.header, body, this.#limits);
    const columns = readColumns(schema.fields, buffers.rows, this.#source(buffers, message));
    const batch = recordBatchOf(schema, columns, buffers.rows, message.metadata);
    return { batch, isCompressed: buffers.isCompressed };
  }

  #decodeDictionary(message: IpcMessage, body: Uint8Array): void {
    if (!this.#schema) throw malformed('a dictionary came before its schema');
    const id = message.header.int64(0, 'the dictionary id');
    const type = this.#dictionaries.typeOf(id);
    const header = message.header.table(1);
    if (!header) throw malformed(`dictionary ${id} has no values`);
    const kept = ofItsOwn(body);
    const buffers = new BatchBuffers(header, kept, this.#limits);
    const piece = readDictionaryValues(type, id, this.#source(buffers, message));
    this.#dictionaries.add(id, piece, message.header.boolean(2), kept.length);
  }

  #source(buffers: BatchBuffers, message: IpcMessage): ColumnSource {
    return { buffers, dictionaries: this.#dictionaries, version: message.version };
  }
}

/**
 * Copies a dictionary if it is a small part of a large buffer. Dictionaries are kept longer than their message and
 * would keep the whole buffer alive.
 */
function ofItsOwn(body: Uint8Array): Uint8Array {
  return body.length * 2 < body.buffer.byteLength ? new Uint8Array(body) : body;
}
