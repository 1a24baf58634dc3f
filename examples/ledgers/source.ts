// A source of made-up ledgers and token transfers, as protobuf events. Its position is the last ledger's number, and the
// events depend only on that number, so it can send any range again.
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { componentConfig, type Message, startComponent } from '@signaldb/component';
import protobuf from 'protobufjs';

const definitions = new protobuf.Root().loadSync(join(import.meta.dirname, 'ledgers.proto'), { keepCase: true });
const lastLedger = Number(componentConfig().ledgers ?? 1000);
const ledgersAtOnce = 100;
const firstCloseSeconds = Date.UTC(2025, 0, 1) / 1000;

function event(eventType: string, fields: object): Message {
  return { eventType, payload: definitions.lookupType(eventType).encode(fields).finish() };
}

function eventsOfLedger(sequence: number): Message[] {
  const hash = (what: string) => createHash('sha256').update(`${sequence} ${what}`).digest();
  const closed_at = { seconds: firstCloseSeconds + 5 * sequence };
  const transfers = Array.from({ length: sequence % 10 }, (_, i) => {
    const random = hash(`transaction ${i}`);
    return event('token_transfer.TokenTransferEvent', {
      ledger_sequence: sequence,
      closed_at,
      tx_hash: random.toString('hex'),
      kind: random.readUint8(0) % 4,
      from_account: `G${random.readUint8(1)}`,
      to_account: `G${random.readUint8(2)}`,
      asset: i % 3 === 0 ? { code: 'USDC', issuer: 'G0' } : { code: 'XLM' },
      amount: random.readUint32LE(4),
    });
  });
  const ledger = { sequence, ledger_close_meta_xdr: hash('meta'), closed_at, transaction_count: transfers.length };
  return [event('raw_ledger_service.RawLedger', ledger), ...transfers];
}

await startComponent({
  type: 'source',
  outputs: { 'raw_ledger_service.RawLedger': null, 'token_transfer.TokenTransferEvent': null },
  read({ position, until }) {
    const before = Number(position);
    const last = Math.max(before, Math.min(before + ledgersAtOnce, Number(until || lastLedger)));
    const messages = Array.from({ length: last - before }, (_, i) => eventsOfLedger(before + 1 + i)).flat();
    return { messages, position: String(last), end: last >= lastLedger };
  },
});
