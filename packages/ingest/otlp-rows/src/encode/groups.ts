import { WireWriter } from '@signaldb/otlp';
import type { RecordBatch } from 'apache-arrow';
import { type FieldWriter, messageField } from './fields.ts';
import { type Origins, originsOf } from './origin.ts';

interface ResourceGroup {
  readonly header: Uint8Array;
  readonly scopes: Map<string, ScopeGroup>;
}

/** A scope of a resource. */
export interface ScopeGroup {
  readonly header: Uint8Array;
  /** Receives the scope's items, as fields with the number 2. */
  readonly items: WireWriter;
}

/** Groups items by resource and scope, in the order in which each first appears. */
export class OriginGroups {
  readonly #resources = new Map<string, ResourceGroup>();

  /** The group of a row. */
  scope(origins: Origins, row: number): ScopeGroup {
    const resourceHeader = origins.resource(row);
    const resourceKey = keyOf(resourceHeader);
    let resource = this.#resources.get(resourceKey);
    if (!resource) {
      resource = { header: resourceHeader.slice(), scopes: new Map() };
      this.#resources.set(resourceKey, resource);
    }
    const header = origins.scope(row);
    const scopeKey = keyOf(header);
    let scope = resource.scopes.get(scopeKey);
    if (!scope) {
      scope = { header: header.slice(), items: new WireWriter() };
      resource.scopes.set(scopeKey, scope);
    }
    return scope;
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

/** Encodes rows that are one item each: spans or log records. */
export function encodeItems(
  batches: readonly RecordBatch[],
  fieldsOf: (batch: RecordBatch) => FieldWriter[],
): Uint8Array {
  const groups = new OriginGroups();
  for (const batch of batches) {
    const origins = originsOf(batch);
    const writeItem = messageField(2, ...fieldsOf(batch));
    for (let row = 0; row < batch.numRows; row++) writeItem(groups.scope(origins, row).items, row);
  }
  return groups.finish();
}

/** Converts bytes to a key for a map. */
export function keyOf(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('latin1');
}
