import * as pb from '@signaldb/proto/raft/raft';
import type { MessageBody } from '../core/messages.ts';
import { RaftError } from '../core/raft-error.ts';
import { addEntries, encodeSnapshot, entriesFromWire, snapshotFromWire, toNumber } from './entry-codec.ts';
import { Parts } from './parts.ts';

type WireBody = NonNullable<pb.Message['body']>;

type LargeBody = Extract<MessageBody, { readonly type: 'append' | 'snapshot' | 'propose' }>;
type SmallBody = Exclude<MessageBody, LargeBody>;

/** Encodes a message without its sender and receiver, which are sent once for several messages. */
export function encodeMessage(term: number, body: MessageBody): Parts {
  if (body.type !== 'append' && body.type !== 'snapshot' && body.type !== 'propose')
    return new Parts().add(pb.Message.encode({ term: BigInt(term), body: bodyToWire(body) }).finish());
  const message = new Parts().add(pb.Message.encode({ term: BigInt(term), body: undefined }).finish());
  return message.field(fieldOf[body.type], encodeLarge(body));
}

/** The numbers of these fields in `Message`. */
const fieldOf = { append: 6, snapshot: 9, propose: 11 } as const;

function encodeLarge(body: LargeBody): Parts {
  const encoded = new Parts();
  if (body.type === 'append') {
    const { prevIndex, prevTerm, entries, commit, round } = body;
    const place = { prevIndex: BigInt(prevIndex), prevTerm: BigInt(prevTerm) };
    encoded.add(pb.Append.encode({ ...place, entries: [], commit: BigInt(commit), round: BigInt(round) }).finish());
    addEntries(encoded, 3, entries);
  } else if (body.type === 'snapshot') {
    encoded.add(pb.InstallSnapshot.encode({ snapshot: undefined, round: BigInt(body.round) }).finish());
    encoded.field(1, encodeSnapshot(body.snapshot));
  } else {
    for (const command of body.commands) encoded.field(1, command);
  }
  return encoded;
}

/** A small body has the same fields in both forms, with numbers as bigints on the wire. */
function bodyToWire({ type, ...fields }: SmallBody): WireBody {
  const value: Record<string, unknown> = {};
  for (const [name, field] of Object.entries(fields)) value[name] = typeof field === 'number' ? BigInt(field) : field;
  return { $case: type, value } as WireBody;
}

/** @throws RaftError INVALID for a message that this version doesn't know */
export function messageFromWire({ term, body }: pb.Message): { readonly term: number; readonly body: MessageBody } {
  if (!body) throw new RaftError('INVALID', 'the message has no content that this version knows');
  return { term: toNumber(term), body: bodyFromWire(body) };
}

function bodyFromWire(body: WireBody): MessageBody {
  switch (body.$case) {
    case 'append': {
      const { prevIndex, prevTerm, entries, commit, round } = body.value;
      const place = { prevIndex: toNumber(prevIndex), prevTerm: toNumber(prevTerm) };
      const decoded = entriesFromWire(place.prevIndex + 1, entries);
      return { type: 'append', ...place, entries: decoded, commit: toNumber(commit), round: toNumber(round) };
    }
    case 'snapshot': {
      const { snapshot, round } = body.value;
      if (!snapshot) throw new RaftError('INVALID', 'the message must contain a snapshot, but has none');
      return { type: 'snapshot', snapshot: snapshotFromWire(snapshot), round: toNumber(round) };
    }
    default: {
      const fields: Record<string, unknown> = { type: body.$case };
      for (const [name, field] of Object.entries(body.value))
        fields[name] = typeof field === 'bigint' ? toNumber(field) : field;
      return fields as MessageBody;
    }
  }
}
