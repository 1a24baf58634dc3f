import { jsonStep } from './json.ts';
import { Line } from './line.ts';
import { logfmtStep } from './logfmt.ts';

/** A label that a parser gives. For JSON, `path` has the keys that lead to it. */
export interface Field {
  readonly name: string;
  readonly value: string;
  readonly path?: string[];
}

const line = new Line({ timeNs: () => 0n, nowNs: 0n });
let jsonFields: Field[] = [];
const readJson = jsonStep(line, ({ name, value }, path) => jsonFields.push({ name, value: value!, path }));
const readLogfmt = logfmtStep(line, { strict: false, keepEmpty: false });

/** The fields of a line in JSON or in logfmt. Undefined if it has none. */
export function extractFields(text: string): { parser: 'json' | 'logfmt'; fields: Field[] } | undefined {
  const bytes = Buffer.from(text);
  line.reset(bytes, 0, bytes.length);
  jsonFields = [];
  readJson();
  if (line.error.value === undefined) return jsonFields.length > 0 ? { parser: 'json', fields: jsonFields } : undefined;
  line.reset(bytes, 0, bytes.length);
  readLogfmt();
  const fields = Array.from(line.all(), ([name, value]) => ({ name, value }));
  return fields.length > 0 ? { parser: 'logfmt', fields } : undefined;
}
