// A retry is recognised only if it is divided like its first attempt. So all acceptors keep the same list of divided
// senders, also over a restart: services/acceptor/docs/divided-senders-format.md.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { FlightClients, Membership } from '@signaldb/cluster';
import {
  type ActionHandler,
  actionHandler,
  callAction,
  type DividedSender,
  partsKey,
  type ServiceEntry,
  shareDividedSenders,
} from '@signaldb/protocol';
import { type Logger, replaceFile } from '@signaldb/runtime';
import { everyTick } from '@signaldb/runtime/async';

/** What the list needs of its acceptor. */
export interface DividedSendersOptions {
  readonly membership: Pick<Membership, 'services' | 'serviceId' | 'onChange'>;
  readonly clients: Pick<FlightClients, 'get'>;
  /** How long another acceptor may take to store the list. */
  readonly timeoutMs: number;
  readonly dataDir: string;
  readonly logger: Logger;
}

/** The list of divided senders. */
export interface DividedSenders {
  /** Resolves when the acceptors that respond know of the sender. Undefined if it isn't divided. */
  find(sender: string): Promise<DividedSender> | undefined;
  add(sender: string, acceptorIds: readonly string[], byHistogram?: boolean): void;
  /** Notes the identity of a request that is stored whole, in case its sender is divided before a retry. */
  noteWhole(sender: string, identity: string): void;
  /** The action that other acceptors call. */
  readonly action: ActionHandler;
  close(): Promise<void>;
}

const renewMs = 3_600_000;
/** Clocks may differ by a day. */
const keptMs = 48 * renewMs;
const sendersMax = 256;
const wholeMax = { ofAll: 10_000, ofSender: 4000 };
const retryMs = 5000;

/** All acceptors get the same result, in whichever order they learn of two records. */
function merged(a: DividedSender, b: DividedSender): DividedSender {
  const textOf = ({ acceptorIds, byHistogram }: DividedSender): string => `${acceptorIds} ${byHistogram ?? ''}`;
  const isNewer = a.usedMs === b.usedMs ? textOf(a) > textOf(b) : a.usedMs > b.usedMs;
  const newer = isNewer ? a : b;
  if (Math.abs(a.usedMs - b.usedMs) >= renewMs) return newer;
  return { ...newer, whole: [...new Set([...a.whole, ...b.whole])].sort() };
}

/** Reads the list from the data directory, and keeps it equal to those of the other acceptors. */
export async function openDividedSenders({
  membership,
  clients,
  timeoutMs,
  dataDir,
  logger,
}: DividedSendersOptions): Promise<DividedSenders> {
  const path = join(dataDir, 'divided-senders-1.json');
  const recent: { readonly sender: string; readonly identity: string }[] = [];
  const announcements = new Map<string, Promise<void>>();
  let senders: readonly DividedSender[] = [];
  /** The calls that have sent the present list, or are sending it, by acceptor. */
  let told = new Map<string, Promise<void>>();
  let saved = Promise.resolve();
  try {
    senders = shareDividedSenders.request.parse(await readFile(path)).senders;
  } catch (err) {
    if ((err as NodeJS.ErrnoException).code !== 'ENOENT') logger.warn({ err, path }, 'cannot read the divided senders');
  }

  function withOwnRequests(record: DividedSender): DividedSender {
    const own = recent.filter(({ sender }) => sender === record.sender).slice(-wholeMax.ofSender);
    return { ...record, whole: own.map(({ identity }) => identity) };
  }

  function merge(records: readonly DividedSender[]): void {
    const all = new Map(senders.map((record) => [record.sender, record]));
    for (const record of records)
      all.set(record.sender, merged(record, all.get(record.sender) ?? withOwnRequests(record)));
    const kept = [...all.values()].filter(({ usedMs }) => usedMs > Date.now() - keptMs);
    const next = kept.sort((a, b) => b.usedMs - a.usedMs).slice(0, sendersMax);
    if (isDeepStrictEqual(next, senders)) return;
    senders = next;
    told = new Map();
    saved = saved
      .then(() => replaceFile(path, shareDividedSenders.request.encode({ senders })))
      .catch((err) => logger.warn({ err, path }, 'cannot save the divided senders'));
  }

  function tell({ serviceId, location, metadata }: ServiceEntry): void {
    if (told.has(serviceId) || serviceId === membership.serviceId || !(partsKey in metadata)) return;
    const call = async () => {
      const [known] = await callAction(clients.get(location), shareDividedSenders, { senders }, { timeoutMs });
      merge(known!.senders);
    };
    told.set(
      serviceId,
      call().catch(() => void told.delete(serviceId)),
    );
  }

  async function broadcast(): Promise<void> {
    if (senders.length === 0) return;
    merge([]);
    membership.services('acceptor').forEach(tell);
    await Promise.all([saved, ...told.values()]);
  }

  const recordOf = (name: string) => senders.find(({ sender }) => sender === name);
  const stopWatching = membership.onChange(() => void broadcast());
  const retries = everyTick(retryMs, () => void broadcast());
  return {
    find(sender) {
      const record = recordOf(sender);
      if (record && Date.now() - record.usedMs >= renewMs) merge([{ ...record, usedMs: Date.now(), whole: [] }]);
      return record && Promise.resolve(announcements.get(sender)).then(() => recordOf(sender) ?? record);
    },
    add(sender, acceptorIds, byHistogram) {
      merge([{ sender, acceptorIds, usedMs: Date.now(), whole: [], ...(byHistogram && { byHistogram }) }]);
      // The second round passes on the whole requests that the first has collected.
      announcements.set(
        sender,
        broadcast()
          .then(broadcast)
          .finally(() => announcements.delete(sender)),
      );
    },
    noteWhole(sender, identity) {
      if (recent.push({ sender, identity }) >= 2 * wholeMax.ofAll) recent.splice(0, wholeMax.ofAll);
    },
    action: actionHandler(shareDividedSenders, async (known) => {
      merge(known.senders);
      await saved;
      return { senders };
    }),
    close() {
      stopWatching();
      retries.close();
      return saved;
    },
  };
}
