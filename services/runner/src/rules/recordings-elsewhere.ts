// The recording rules of one tenant that other runners evaluate. An alert mustn't resolve because one of them fails.
import { type RuleGroupRecord, ruleGroupId } from '@signaldb/protocol';
import {
  aliveEveryMs,
  decodeState,
  type Evaluated,
  type GroupEvaluator,
  groupOf,
  parseDefinition,
  recordingsOf,
  stateOf,
} from '@signaldb/rules';
import type { Logger } from '@signaldb/runtime';
import type { RunnerHost } from '../host.ts';
import type { RulesConfig } from './config.ts';

interface RulesHost {
  readonly host: Pick<RunnerHost, 'controlPlane'>;
  readonly config: RulesConfig;
  readonly logger: Logger;
}

const hasAlerts = ({ rules }: GroupEvaluator): boolean =>
  rules.some(({ alerts }) => [...alerts.values()].some((alert) => stateOf(alert) !== 'resolved'));

export class RecordingsElsewhere {
  /** As of the last refresh that has succeeded. */
  rules: readonly Evaluated[] = [];
  readonly #tenant: string;
  readonly #host: RulesHost;
  /** By the group's id, version and checkpoint, so that unchanged groups are parsed once. */
  #parsed = new Map<string, readonly Evaluated[]>();
  #dueMs = 0;

  constructor(tenant: string, host: RulesHost) {
    this.#tenant = tenant;
    this.#host = host;
  }

  /** Reads the other groups if that is due, and if one of `readers` has an alert that could resolve. Never rejects. */
  async refresh(readers: readonly GroupEvaluator[], isOwn: (id: string) => boolean): Promise<void> {
    if (!readers.some(hasAlerts)) {
      [this.rules, this.#parsed, this.#dueMs] = [[], new Map(), 0];
      return;
    }
    if (performance.now() < this.#dueMs) return;
    this.#dueMs = performance.now() + Math.min(aliveEveryMs, ...readers.map(({ group }) => group.intervalMs));
    try {
      const records = await this.#host.host.controlPlane.rules.list(this.#tenant);
      const others = records.filter((record) => !isOwn(ruleGroupId(record)));
      this.#parsed = new Map(others.map((record) => this.#parse(record)));
      this.rules = [...this.#parsed.values()].flat();
    } catch (err) {
      this.#host.logger.debug({ err, tenant: this.#tenant }, 'cannot read the rule groups of other runners');
    }
  }

  #parse(record: RuleGroupRecord): [string, readonly Evaluated[]] {
    const { definition, checkpoint, version } = record;
    const key = `${ruleGroupId(record)} ${version} ${checkpoint}`;
    const parse = () => recordingsOf(groupOf(parseDefinition(definition), this.#host.config), decodeState(checkpoint));
    return [key, this.#parsed.get(key) ?? parse()];
  }
}
