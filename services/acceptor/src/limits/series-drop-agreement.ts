// Writers recognise a retry only if it has the rows of the first attempt. Otherwise its deltas would count twice for
// good. So acceptors agree before the limit of live series rejects a part of a request with deltas: services/acceptor/docs/series-limit.md.
import type { FlightClients, Membership } from '@signaldb/cluster';
import { type GrpcError, Status } from '@signaldb/grpc';
import {
  type ActionHandler,
  actionHandler,
  agreeOnRejection,
  callAction,
  type ProposedRejection,
  type ServiceEntry,
} from '@signaldb/protocol';
import { Cache } from '@signaldb/runtime/cache';
import type { KnownWrites } from '../wal/known-writes.ts';
import { otlpKind } from '../wal/log-record.ts';
import { identityIn } from './attempt-name.ts';

/** For each pass over a request, the positions of the fields that it removes. */
export type RejectedSeries = ProposedRejection['cut'];
type RequestName = Omit<ProposedRejection, 'cut'>;

interface Vote {
  readonly cut: RejectedSeries;
  /** Whether a WAL has the request without these series. */
  readonly isLogged: boolean;
}

export interface SeriesDropAgreementOptions {
  readonly membership: Pick<Membership, 'state' | 'serviceId'>;
  readonly clients: Pick<FlightClients, 'get'>;
  readonly known: Pick<KnownWrites, 'find'>;
  readonly repeatMsMax: number;
  readonly seriesMax: number;
}

const timeoutMs = 2000;
/** A silent acceptor isn't asked for this long. */
const silentMs = 5000;
const bytesMax = 8 << 20;
/** How many points beyond the limit are accepted within `repeatMsMax` because an acceptor is silent. */
const [spareShare, spareMin] = [0.05, 10_000];

const whole: Vote = { cut: [], isLogged: false };
const idOf = ({ tenant, key, earlier = '' }: RequestName): string => `${tenant} ${identityIn(key)} ${earlier}`;
const sizeOf = (rejected: RejectedSeries): number => rejected.reduce((sum, { length }) => sum + length, 0);

/** All acceptors prefer the same of two votes: a logged one, and else the smaller one. */
function preferred(a: Vote, b: Vote): Vote {
  const order = Number(b.isLogged) - Number(a.isLogged) || sizeOf(a.cut) - sizeOf(b.cut);
  return order < 0 || (order === 0 && JSON.stringify(a.cut) <= JSON.stringify(b.cut)) ? a : b;
}

/** The rejected series of recent requests, as all acceptors apply them. */
export class SeriesDropAgreement {
  /** For the other acceptors. */
  readonly action: ActionHandler = actionHandler(agreeOnRejection, async (proposed) => this.#consider(proposed));
  readonly #options: SeriesDropAgreementOptions;
  readonly #votes: Cache<{ readonly key: string; readonly rejected: RejectedSeries }>;
  readonly #silent = new Cache<true>({ entriesMax: 1000, ageMsMax: silentMs });
  #spare = { points: 0, untilMs: Number.NEGATIVE_INFINITY };

  constructor(options: SeriesDropAgreementOptions) {
    this.#options = options;
    this.#votes = new Cache({ bytesMax, ageMsMax: options.repeatMsMax });
  }

  get isEmpty(): boolean {
    return this.#votes.size === 0;
  }

  /** Whether there are other acceptors. */
  get isNeeded(): boolean {
    return this.#others().length > 0;
  }

  /** The series that an acceptor has proposed to reject of a request. */
  find(name: RequestName): RejectedSeries | undefined {
    const known = this.#votes.get(idOf(name));
    return known?.key === name.key ? known.rejected : undefined;
  }

  /** The `attemptName` under which a vote is known, unless a tenant's limit has rejected a part before. */
  attemptOf(tenant: string, identity: string): string | undefined {
    return this.#votes.peek(idOf({ tenant, key: identity }))?.key;
  }

  /** Returns the series to reject, whatever this acceptor's limit says. Never rejects. */
  async agree(proposed: ProposedRejection): Promise<RejectedSeries> {
    const askAll = (cut: RejectedSeries) =>
      Promise.all(this.#others().map((other) => this.#ask(other, { ...proposed, cut })));
    const first = this.#consider(proposed).cut;
    const votes = await askAll(first);
    // A silent acceptor may have stored the whole request. It would have announced a rejection.
    if (votes.includes(undefined) && this.#takeSpare(sizeOf(first))) votes.push(whole);
    const { cut } = votes.filter((vote) => vote !== undefined).reduce(preferred, this.#consider(proposed));
    this.#keep(proposed, cut);
    if (cut !== first) void askAll(cut);
    return cut;
  }

  #consider(proposed: ProposedRejection): Vote {
    const { tenant, key, earlier, keys, cut } = proposed;
    const idempotencyKey = identityIn(key);
    const logged = this.#options.known.find({ kind: otlpKind('metrics', 'protobuf'), tenant, idempotencyKey }, keys);
    if (logged && logged.fingerprint?.split(':')[0] === earlier) return { cut: [], isLogged: true };
    const known = this.find(proposed);
    const offered = { cut, isLogged: false };
    const vote = known ? preferred({ cut: known, isLogged: logged !== undefined }, offered) : offered;
    this.#keep(proposed, vote.cut);
    return vote;
  }

  #keep(name: RequestName, rejected: RejectedSeries): void {
    this.#votes.set(idOf(name), { key: name.key, rejected }, 256 + 8 * sizeOf(rejected));
  }

  /** Undefined if the acceptor is silent. One of an earlier release has no vote of its own. */
  async #ask({ serviceId, location, healthy }: ServiceEntry, proposed: ProposedRejection): Promise<Vote | undefined> {
    if (!healthy || this.#silent.get(serviceId)) return undefined;
    try {
      return (await callAction(this.#options.clients.get(location), agreeOnRejection, proposed, { timeoutMs }))[0];
    } catch (error) {
      const { code } = error as GrpcError;
      if (code === Status.DEADLINE_EXCEEDED) this.#silent.set(serviceId, true);
      const isSilent = code === Status.DEADLINE_EXCEEDED || code === Status.UNAVAILABLE;
      return isSilent ? undefined : { cut: proposed.cut, isLogged: false };
    }
  }

  #takeSpare(points: number): boolean {
    const { seriesMax, repeatMsMax } = this.#options;
    const nowMs = performance.now();
    if (nowMs >= this.#spare.untilMs)
      this.#spare = { points: Math.max(spareMin, spareShare * seriesMax), untilMs: nowMs + repeatMsMax };
    if (points > this.#spare.points) return false;
    this.#spare.points -= points;
    return true;
  }

  #others(): ServiceEntry[] {
    const { state, serviceId } = this.#options.membership;
    return state.services.filter((entry) => entry.role === 'acceptor' && entry.serviceId !== serviceId);
  }
}
