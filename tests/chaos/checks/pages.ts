// An alert for each pod that has ever reported. Its condition never ends, so each has to arrive, and none may resolve.
import { jsonPush } from '@signaldb/loki-streams/testing/push-request';
import { encodeRemoteWrite, remoteWriteHeaders } from '@signaldb/otlp-rows/testing/remote-write';
import { type Receiver, ruleClient } from '../../system/rule-client.ts';
import { firstAnswer, until } from '../../system/until.ts';
import { postOnce } from '../clients/otlp-call.ts';
import { type RetryOptions, sendWithRetries } from '../clients/retry.ts';
import { startSteadyLoad } from '../clients/steady.ts';
import { clock, type Violation } from './violations.ts';

export interface PagesOptions extends RetryOptions {
  /** The HTTP ports of the acceptors and of the routers. */
  readonly writePort: number;
  readonly queryPort: number;
  /** The webhook of the runners. */
  readonly receiver: Receiver;
}

export interface Pages {
  /** Adds no further pods. */
  stop(): Promise<void>;
  /** Waits for the alerts of all acknowledged pods, and checks every notification so far. */
  verify(timeoutMs: number, log: (line: string) => void): Promise<Violation[]>;
}

/** Rules write series, so they have a tenant whose tables no ledger describes. */
const tenant = { 'x-scope-orgid': 'pages' };

const groups = [
  {
    name: 'metrics',
    interval: '2s',
    rules: [
      { record: 'pod:starts:count', expr: 'count_over_time(pod_start[1d])' },
      { alert: 'PodSample', expr: 'pod:starts:count > 0' },
    ],
  },
  {
    name: 'logs',
    language: 'logql',
    interval: '2s',
    rules: [{ alert: 'PodLine', expr: 'sum by (pod) (count_over_time({job="pods"}[1d]))' }],
  },
];

const podIntervalMs = 1_000;

/** More than a step of the clock, which would otherwise put the data into the rules' future. */
const ageMs = 3 * 3_600_000;

/** Stores the rules, and then sends a sample and a line of a new pod every second. */
export async function startPages(options: PagesOptions): Promise<Pages> {
  const { writePort, queryPort, receiver } = options;
  const rules = ruleClient(`http://127.0.0.1:${queryPort}`, tenant);
  await firstAnswer(() => rules.json('POST', '/api/rules?namespace=chaos', { groups }));
  const due = { PodSample: [] as string[], PodLine: [] as string[] };
  const send = (path: string, headers: Readonly<Record<string, string>>, body: Uint8Array) =>
    sendWithRetries(() => postOnce(`http://127.0.0.1:${writePort}${path}`, { ...headers, ...tenant }, body), options);
  let pods = 0;
  const load = startSteadyLoad(podIntervalMs, async () => {
    const pod = `pod-${pods++}`;
    const timeMs = Date.now() - ageMs;
    const sample = encodeRemoteWrite([{ labels: { __name__: 'pod_start', pod }, samples: [[timeMs, 1]] }], 1);
    if (await send('/api/v1/write', remoteWriteHeaders[1], sample)) due.PodSample.push(pod);
    const line = jsonPush([{ labels: { job: 'pods', pod }, entries: [[BigInt(timeMs) * 1_000_000n, 'started']] }]);
    if (await send('/loki/api/v1/push', { 'content-type': 'application/json' }, line)) due.PodLine.push(pod);
  });

  async function verifyAlert(name: string, wanted: readonly string[], timeoutMs: number): Promise<Violation[]> {
    const missing = async () => {
      const paged = new Set(receiver.alertsAt('/', name).map(({ labels }) => labels.pod));
      return wanted.filter((pod) => !paged.has(pod));
    };
    const lost = await until(missing, ({ length }) => length === 0, timeoutMs).catch(missing);
    const resolved = receiver.alertsAt('/', name).filter(({ status }) => status !== 'firing');
    const violations: Violation[] = [];
    if (lost.length > 0)
      violations.push(`${name}: ${lost.length} of ${wanted.length} alerts never came, such as ${lost[0]}`);
    const [first] = resolved;
    if (first)
      violations.push(
        `${name}: ${resolved.length} alerts were resolved, such as ${first.labels.pod} at ${first.endsAt}`,
      );
    return violations;
  }

  return {
    stop: load.stop,
    async verify(timeoutMs, log) {
      const violations: Violation[] = [];
      for (const [name, wanted] of Object.entries(due)) {
        const found = await verifyAlert(name, wanted, timeoutMs);
        log(`${clock()} ${name}: ${wanted.length} alerts are due; ${found.length} violations`);
        violations.push(...found);
      }
      return violations;
    },
  };
}
