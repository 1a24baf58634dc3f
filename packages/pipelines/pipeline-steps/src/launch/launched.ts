import type { StepSpec } from '@signaldb/pipeline';

/** One process or pod of a component. After a restart, it is another object. */
export interface Instance {
  /** `host:port` of its gRPC server. */
  readonly address: string;
  /** The URL of its HTTP health check, if the step has one. */
  readonly healthUrl: string | undefined;
  /** Ends it, so that it is started again. */
  kill?(): void;
}

/** The running instances of a step. Their addresses come from whoever started them, never from a registration. */
export interface Launched {
  /** @throws Error if the step can't run */
  instances(): readonly Instance[];
  /** The latest reason why an instance isn't running. */
  problem(): string | undefined;
  /** How long an instance may take to start. */
  readonly startMsMax: number;
  close(): Promise<void>;
}

/** What a component needs to call the runner and to recognize its calls. */
export interface Contact {
  /** `host:port`, where it registers. */
  readonly endpoint: string;
  readonly token: string;
}

/** The port of a component in a container. */
export const containerPortOf = ({ ports, env, healthPort }: StepSpec): number =>
  portOf(env.PORT) ?? ports.find(({ containerPort }) => containerPort !== healthPort)?.containerPort ?? 50051;

export const portOf = (address: string | undefined): number | undefined =>
  Number(address?.split(':').at(-1)) || undefined;

/** The default of flowctl's Go SDK. */
export const defaultHealthPort = 8088;

export const hostPort = (host: string, port: number): string => `${host.includes(':') ? `[${host}]` : host}:${port}`;

export function healthUrlOf({ healthCheck }: StepSpec, host: string, port: number): string | undefined {
  return healthCheck === undefined ? undefined : `http://${hostPort(host, port)}/${healthCheck.replace(/^\//, '')}`;
}

/** The step's `config` for the component, with the keys that the file has. */
export function configJson({ config, arrow, schemaMapping, performance }: StepSpec): string {
  const { endpoint: _, endpoint_token: __, ...own } = config as Record<string, unknown>;
  const inSnakeCase = Object.entries(arrow).map(([key, value]) => [key.replace(/[A-Z]/g, '_$&').toLowerCase(), value]);
  return JSON.stringify({
    ...own,
    arrow: Object.fromEntries(inSnakeCase),
    schema_mapping: Object.fromEntries(schemaMapping),
    performance: {
      parallel_conversion: performance.parallelConversion,
      batch_accumulation_timeout: `${performance.batchAccumulationTimeout}ms`,
    },
  });
}

/** The variables that every component gets, besides its id and its ports. The step's `env` can't replace the contact. */
export function componentEnv(step: StepSpec, { endpoint, token }: Contact): Record<string, string> {
  return {
    PYTHONUNBUFFERED: '1',
    FLOWCTL_HEARTBEAT_INTERVAL: '10s',
    ...step.env,
    ENABLE_FLOWCTL: 'true',
    FLOWCTL_ENDPOINT: endpoint,
    FLOWCTL_TOKEN: token,
    COMPONENT_TOKEN: token,
    COMPONENT_CONFIG: configJson(step),
  };
}
