import { parseArgs } from 'node:util';

/** A SignalDB that is already running. */
export interface RunningSystem {
  readonly host: string;
  readonly tempo: number;
  readonly otlpGrpc: number;
  readonly otlpHttp: number;
}

export interface VerifyOptions {
  /** Undefined means that one is started and sometimes killed. */
  readonly system: RunningSystem | undefined;
  readonly tenant: string | undefined;
  readonly token: string | undefined;
  /** Infinity means until it is stopped. */
  readonly minutes: number;
  readonly tracesPerRound: number;
  readonly seed: number;
  /** The time between two crashes of the SignalDB that was started here. */
  readonly killSeconds: number;
}

export const usage = `npm run verify -- [flags]

Writes random traces, reads them by id, searches them and counts them by metrics, at once and at any later time, for as long as it runs.
Each answer is compared with that of a reference interpreter. Ends with exit code 1 at the first difference, and says how to ask again.
While the database is unavailable, requests are repeated for up to a minute.

  --host HOST        verify the SignalDB that runs there; without it, one is started, and killed now and then
  --tempo-port N     its Tempo API, default 3200
  --otlp-grpc-port N, --otlp-http-port N
                     its OTLP ports, default 4317 and 4318
  --tenant NAME      default: a new one. Nothing else may write to it meanwhile. Its data stay
  --token TOKEN      for a SignalDB with authentication
  --minutes M        default: until it is stopped with Ctrl-C
  --traces N         written every 5 seconds, default 100
  --seed N           of the traces and queries, default random; printed
  --kill-seconds N   time between two crashes of the SignalDB that is started here, default 30; 0 for none`;

/** Throws with the problem in one line. */
export function parseVerifyOptions(args: readonly string[]): VerifyOptions {
  const { values } = parseArgs({
    args: args.filter((argument) => argument !== '--'),
    options: {
      host: { type: 'string' },
      'tempo-port': { type: 'string', default: '3200' },
      'otlp-grpc-port': { type: 'string', default: '4317' },
      'otlp-http-port': { type: 'string', default: '4318' },
      tenant: { type: 'string' },
      token: { type: 'string' },
      minutes: { type: 'string' },
      traces: { type: 'string', default: '100' },
      seed: { type: 'string' },
      'kill-seconds': { type: 'string', default: '30' },
    },
  });
  const number = (name: keyof typeof values): number => {
    const value = Number(values[name]);
    if (!Number.isFinite(value) || value < 0)
      throw new Error(`--${name} must be a number of at least 0, not "${values[name]}"`);
    return value;
  };
  return {
    system:
      values.host === undefined
        ? undefined
        : {
            host: values.host,
            tempo: number('tempo-port'),
            otlpGrpc: number('otlp-grpc-port'),
            otlpHttp: number('otlp-http-port'),
          },
    tenant: values.tenant,
    token: values.token,
    minutes: values.minutes === undefined ? Number.POSITIVE_INFINITY : number('minutes'),
    tracesPerRound: Math.max(1, Math.floor(number('traces'))),
    seed: values.seed === undefined ? Math.floor(Math.random() * 2 ** 31) : Math.floor(number('seed')),
    killSeconds: number('kill-seconds'),
  };
}
