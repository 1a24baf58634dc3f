import { HashIndex, mix } from '@signaldb/hash';
import { entityRef, messages, WireReader, WireWriter, writeJson } from '@signaldb/otlp';
import { type RecordBatch, Type } from 'apache-arrow';
import { attributesField } from './attributes.ts';
import { Cells, cellsOf } from './cells.ts';
import { type FieldWriter, messageField, noField, scalarField } from './fields.ts';
import { messageFields } from './message-encoder.ts';

/**
 * A row's ResourceSpans without its scopes, and its ScopeSpans without its items, or their equivalents. The bytes
 * are the characters of a string, which is the key of a group.
 */
type Origins = Record<'resource' | 'scope', (row: number) => string>;

function originsOf(batch: RecordBatch): Origins {
  const out = new WireWriter();
  const encoderOf = (name: keyof Origins) => {
    const own = {
      attributes: (field: number) => attributesField(batch, name, field),
      entityRefs: (field: number) => entityRefs(batch, field),
    };
    const writeOrigin = messageField(1, messageFields(messages[name], batch, own, `${name}_`));
    const urls = cellsOf(batch, `${name}_schema_url`);
    const writeUrl = urls && scalarField(urls, { number: 3, name: 'schemaUrl', type: 'string', repeated: false });
    return (row: number) => {
      out.clear();
      writeOrigin(out, row);
      writeUrl?.(out, row);
      return out.toLatin1();
    };
  };
  return { resource: encoderOf('resource'), scope: encoderOf('scope') };
}

const originColumn = /^(resource[._]|scope[._]|service_name$)/;

/**
 * For each of some rows, the position of an earlier or the same one with an equal resource and scope. Comparing cells
 * is much faster than encoding them. All rows begin in one class, and each column divides the classes further.
 */
function* modelsOf(batch: RecordBatch, rows: Uint32Array): Generator<void, Uint32Array> {
  const models = new Uint32Array(rows.length);
  for (const [i, { name, typeId }] of batch.schema.fields.entries()) {
    if (typeId === Type.Null || !originColumn.test(name)) continue;
    const cells = new Cells(batch.data.children[i]!);
    if (!cells.isAllNull) divide(models, cells, rows);
    yield;
  }
  return models;
}

function divide(models: Uint32Array, cells: Cells, rows: Uint32Array): void {
  const index = new HashIndex();
  const classes: { readonly formerModel: number; readonly model: number }[] = [];
  for (let i = 1; i < rows.length; i++) {
    const formerModel = models[i]!;
    if (cells.equals(rows[i]!, cells, rows[formerModel]!)) continue;
    const hash = cells.hash(rows[i]!, mix(formerModel));
    const entry = index.find(hash);
    const found = entry < 0 ? undefined : classes[entry];
    // After a collision, equal rows may end in several classes. That only costs time.
    if (found?.formerModel === formerModel && cells.equals(rows[i]!, cells, rows[found.model]!))
      models[i] = found.model;
    else {
      models[i] = i;
      classes[index.add(hash)] = { formerModel, model: i };
    }
  }
}

const decoder = new TextDecoder();

function entityRefs(batch: RecordBatch, field: number): FieldWriter {
  const cells = cellsOf(batch, 'resource_entity_refs');
  if (!cells || cells.isAllNull) return noField;
  return (out, row) => {
    if (cells.isNull(row)) return;
    for (const ref of JSON.parse(decoder.decode(cells.text(row)))) {
      const start = out.open(field);
      writeJson(out, entityRef, ref);
      out.close(start);
    }
  };
}

interface ResourceGroup {
  readonly header: Uint8Array;
  readonly scopes: Map<string, ScopeGroup>;
}

/** A scope of a resource. */
export interface ScopeGroup {
  readonly header: Uint8Array;
  /** Receives the scope's items, as fields with the number 2. */
  readonly items: WireWriter;
  /** The position of each item among those of all groups. */
  readonly places: number[];
}

/** A resource's spans or log records in protobuf. A header is the message of a resource or a scope without its list. */
export interface ResourceItems {
  readonly header: Uint8Array;
  readonly scopes: readonly {
    readonly header: Uint8Array;
    /** Fields with the number 2. */
    readonly items: Uint8Array;
    /** The position of each item among the rows that were encoded. */
    readonly places: readonly number[];
  }[];
}

/** Some rows of a batch. */
export interface SelectedRows {
  readonly batch: RecordBatch;
  readonly rows: Uint32Array;
}

export const allRowsOf = (batch: RecordBatch): SelectedRows => ({
  batch,
  rows: new Uint32Array(batch.numRows).map((_, row) => row),
});

/** The message of each item of a scope. */
export function* itemsOf({ items }: ResourceItems['scopes'][number]): Generator<Uint8Array> {
  // The parts of a Buffer are Buffers, which can decode their texts.
  const buffer = Buffer.from(items.buffer, items.byteOffset, items.length);
  for (const wire = new WireReader(items); wire.pos < items.length;) {
    wire.tag(items.length);
    const length = wire.length(items.length);
    wire.pos += length;
    yield buffer.subarray(wire.pos - length, wire.pos);
  }
}

/** Groups items by resource and scope, in the order in which each first appears. */
export class OriginGroups {
  readonly #resources = new Map<string, ResourceGroup>();
  #items = 0;

  /** Calls `write` for each row with its group, in steps. */
  *add({ batch, rows }: SelectedRows, write: (group: ScopeGroup, row: number) => void): Generator<void, void> {
    const origins = originsOf(batch);
    const models = yield* modelsOf(batch, rows);
    const groups: ScopeGroup[] = [];
    for (let i = 0; i < rows.length; i++) {
      const group = models[i] === i ? this.#groupOf(origins, rows[i]!) : groups[models[i]!]!;
      groups.push(group);
      group.places.push(this.#items++);
      write(group, rows[i]!);
      if (i % 128 === 127) yield;
    }
  }

  #groupOf(origins: Origins, row: number): ScopeGroup {
    const resourceKey = origins.resource(row);
    let resource = this.#resources.get(resourceKey);
    if (!resource) {
      resource = { header: Buffer.from(resourceKey, 'latin1'), scopes: new Map() };
      this.#resources.set(resourceKey, resource);
    }
    const scopeKey = origins.scope(row);
    let scope = resource.scopes.get(scopeKey);
    if (!scope) {
      scope = { header: Buffer.from(scopeKey, 'latin1'), items: new WireWriter(), places: [] };
      resource.scopes.set(scopeKey, scope);
    }
    return scope;
  }

  get resources(): ResourceItems[] {
    return Array.from(this.#resources.values(), ({ header, scopes }) => ({
      header,
      scopes: Array.from(scopes.values(), (scope) => ({ ...scope, items: scope.items.written })),
    }));
  }

  /** The complete message: TracesData, LogsData, MetricsData or an export request, which all have the same form. */
  finish(): Uint8Array {
    const out = new WireWriter();
    for (const resource of this.#resources.values()) {
      const group = out.open(1);
      out.raw(resource.header);
      for (const scope of resource.scopes.values()) {
        const scopeGroup = out.open(2);
        out.raw(scope.header);
        out.raw(scope.items.written);
        out.close(scopeGroup);
      }
      out.close(group);
    }
    return out.finish();
  }
}
