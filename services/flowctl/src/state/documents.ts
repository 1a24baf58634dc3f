import { type DocumentRecord, documentLimits } from '@signaldb/protocol';
import { type CommandOf, done, refused, type Step } from './command.ts';
import type { FlowState } from './state.ts';

/** Each document also takes some room beside its content. */
const charsOf = (documents: readonly DocumentRecord[]): number =>
  documents.reduce((sum, { json }) => sum + json.length + 128, 0);

function excessOf(documents: FlowState['documents'], { tenant, kind, owner }: DocumentRecord): string | undefined {
  const { ownerCount, ownerChars, tenantChars, kindChars } = documentLimits;
  const ofKind = [...documents.values()].filter((one) => one.kind === kind);
  const ofTenant = ofKind.filter((one) => one.tenant === tenant);
  const ofOwner = ofTenant.filter((one) => one.owner === owner);
  if (ofOwner.length > ownerCount || charsOf(ofOwner) > ownerChars)
    return `an owner may have ${ownerCount} objects of the kind "${kind}", with ${ownerChars} characters. Delete some`;
  if (charsOf(ofTenant) > tenantChars || charsOf(ofKind) > kindChars)
    return `the objects of the kind "${kind}" may have ${tenantChars} characters in a tenant, and ${kindChars} in all. Delete some`;
  return undefined;
}

/** Stores or removes a document, and removes those that have expired. */
export function changeDocument(state: FlowState, { change, atMs }: CommandOf<'change-document'>): Step<null> {
  const { tenant, kind, id, json } = change;
  const key = JSON.stringify([tenant, kind, id]);
  if (json === undefined && !state.documents.has(key)) return [state, done(null)];
  const documents = new Map([...state.documents].filter(([, { expiresAtMs = Infinity }]) => expiresAtMs > atMs));
  if (json === undefined) documents.delete(key);
  else {
    const record = { ...change, json };
    const excess = excessOf(documents.set(key, record), record);
    if (excess) return [state, refused('FAILED_PRECONDITION', excess)];
  }
  // Runners watch the revision.
  return [{ ...state, documents, revision: state.revision + 1 }, done(null)];
}
