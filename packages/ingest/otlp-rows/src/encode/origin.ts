import { entityRef, WireWriter, writeJson } from '@signaldb/otlp';
import type { RecordBatch } from 'apache-arrow';
import { attributesField } from './attributes.ts';
import { type FieldWriter, fieldType, integerField, messageField, stringField } from './fields.ts';

const decoder = new TextDecoder();

/** The messages of a row's resource and scope, with their schema URLs. Each call overwrites the previous result. */
export interface Origins {
  /** ResourceSpans (or the equivalent) without its scopes: fields 1 and 3. */
  resource(row: number): Uint8Array;
  /** ScopeSpans (or the equivalent) without its items: fields 1 and 3. */
  scope(row: number): Uint8Array;
}

const entityRefsField = fieldType((cells, field) => (out, row) => {
  if (cells.isNull(row)) return;
  for (const ref of JSON.parse(decoder.decode(cells.text(row)))) {
    const start = out.open(field);
    writeJson(out, entityRef, ref);
    out.close(start);
  }
});

export function originsOf(batch: RecordBatch): Origins {
  const out = new WireWriter();
  const encoder = (message: FieldWriter, schemaUrl: FieldWriter) => (row: number) => {
    out.clear();
    message(out, row);
    schemaUrl(out, row);
    return out.written;
  };
  const resource = messageField(
    1,
    attributesField(batch, 'resource', 1),
    integerField(batch, 'resource_dropped_attributes_count', 2),
    entityRefsField(batch, 'resource_entity_refs', 3),
  );
  const scope = messageField(
    1,
    stringField(batch, 'scope_name', 1),
    stringField(batch, 'scope_version', 2),
    attributesField(batch, 'scope', 3),
    integerField(batch, 'scope_dropped_attributes_count', 4),
  );
  return {
    resource: encoder(resource, stringField(batch, 'resource_schema_url', 3)),
    scope: encoder(scope, stringField(batch, 'scope_schema_url', 3)),
  };
}
