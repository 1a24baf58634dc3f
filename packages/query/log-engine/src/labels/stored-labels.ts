// A label as it was sent: before clashing names are resolved, and without the detected level.

import type { RowGroup } from '@signaldb/columns';
import { unknownService } from '@signaldb/loki-streams';
import { columnOfTexts, firstOf, hasZero, type LabelColumn } from './label-column.ts';
import { labelOfOverflow, readOverflow, type Scope } from './overflow.ts';
import { isPushedRow, readPushed, readSource, readSourceIf, scopes, sourcesOf } from './sources.ts';

type Found = Promise<LabelColumn | undefined>;

/** The values of a stream label. Undefined if no row can have it. */
export async function readStreamLabel(rows: RowGroup, name: string, signal?: AbortSignal): Found {
  const sent = firstOf(await Promise.all(readScope(rows, 'resource', name, true, signal)));
  if (name !== 'service_name' || (sent && !hasZero(sent.codes))) return sent;
  return firstOf([sent, columnOfTexts(new Uint8Array(rows.rows).fill(1), ['', unknownService])]);
}

/** The values of the structured metadata that was sent with this name. Undefined if no row can have it. */
export async function readSentMetadata(rows: RowGroup, name: string, signal?: AbortSignal): Found {
  const found = (['field', ...scopes] as const).flatMap((scope) => readScope(rows, scope, name, false, signal));
  return firstOf(await Promise.all(found));
}

/** What the columns of a scope, and then its overflow column, have as stream label or as metadata with this name. */
function readScope(rows: RowGroup, scope: Scope | 'field', name: string, ofStream: boolean, signal?: AbortSignal) {
  const found = sourcesOf(rows)
    .filter((source) => source.name === name && source.scope === scope)
    .map(async (source): Found => {
      if (scope === 'resource' && !source.isStreamAttribute) return readSourceIf(rows, source, ofStream, signal);
      return source.isStreamAttribute === ofStream ? readSource(rows, source, signal) : undefined;
    });
  return scope === 'field' ? found : [...found, readOverflowLabel(rows, scope, name, ofStream, signal)];
}

async function readOverflowLabel(rows: RowGroup, scope: Scope, name: string, ofStream: boolean, signal?: AbortSignal) {
  const overflow = await readOverflow(rows, scope, signal);
  if (!overflow?.names.has(name)) return undefined;
  const pushed = scope === 'resource' && (await readPushed(rows, signal));
  return labelOfOverflow(
    overflow,
    name,
    (label, row) => (label.isStreamAttribute || isPushedRow(pushed, row)) === ofStream,
  );
}
