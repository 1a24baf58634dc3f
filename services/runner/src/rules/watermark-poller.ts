import type { RecentArrivals, ServiceEntry } from '@signaldb/protocol';
import { type ArrivalReport, observeEveryMs, type TenantWatermarks } from '@signaldb/rules';
import type { RulesHost } from './rules-host.ts';

function reportOf({ uptimeMs, keptMs, arrivals, names, shed = [] }: RecentArrivals, nowMs: number): ArrivalReport {
  return {
    startedMs: nowMs - uptimeMs,
    keptSinceMs: nowMs - keptMs,
    arrivals: arrivals.map(([signal, sender, rows, ageMs, newestAgeMs]) => ({
      signal,
      sender,
      name: names?.[`${signal} ${sender}`],
      rows,
      atMs: nowMs - ageMs,
      newestMs: nowMs - newestAgeMs,
    })),
    shed: shed.map(([signal, ageMs]) => ({ signal, atMs: nowMs - ageMs })),
  };
}

/** All groups of a tenant share its requests. */
export class WatermarkPoller {
  readonly watermarks: TenantWatermarks;
  readonly #tenant: string;
  readonly #rules: RulesHost;
  /** The cursor of each acceptor, keyed by the acceptor's id. */
  readonly #cursors = new Map<string, string>();
  #polling: Promise<void> | undefined;
  #polledAtMs = -Infinity;

  constructor(tenant: string, rules: RulesHost, watermarks: TenantWatermarks) {
    this.#tenant = tenant;
    this.#rules = rules;
    this.watermarks = watermarks;
  }

  /** Asks the acceptors, unless the last request is younger than `ageMsMax`. Never rejects. */
  async refresh(ageMsMax: number): Promise<void> {
    if (Math.abs(this.#rules.clock.now() - this.#polledAtMs) >= ageMsMax)
      this.#polling ??= this.#poll().finally(() => {
        this.#polling = undefined;
      });
    await this.#polling;
  }

  async #poll(): Promise<void> {
    const { host, clock } = this.#rules;
    this.#polledAtMs = clock.now();
    const reports = await Promise.all(host.membership.services('acceptor').map((acceptor) => this.#ask(acceptor)));
    const hasRouter = host.membership.services('router').length > 0;
    this.watermarks.observe(reports.flat(), this.#polledAtMs, { hasRouter });
  }

  async #ask(acceptor: ServiceEntry): Promise<ArrivalReport[]> {
    const { readArrivals, clock, logger } = this.#rules;
    const { serviceId } = acceptor;
    const askedMs = clock.now();
    try {
      const recent = await readArrivals(acceptor, { tenant: this.#tenant, cursor: this.#cursors.get(serviceId) });
      // The ages in the response are outdated if this process has stood still. The cursor stays, so no arrival is lost.
      if (clock.now() - askedMs > observeEveryMs) return [];
      this.#cursors.set(serviceId, recent.cursor);
      return [reportOf(recent, clock.now())];
    } catch (err) {
      logger.debug({ err, acceptor: serviceId }, 'cannot ask an acceptor what has arrived');
      return [];
    }
  }
}
