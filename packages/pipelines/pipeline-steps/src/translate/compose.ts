import { dirname, isAbsolute, join, posix, resolve } from 'node:path';
import type { StepSpec } from '@signaldb/pipeline';
import { stringify } from 'yaml';
import { configJson, containerPortOf, defaultHealthPort } from '../launch/launched.ts';
import { dnsLabel } from '../launch/pod-spec.ts';
import { containerSteps, documentOf, keyPathOf, namedFiles, type PipelineFile } from './pipeline-text.ts';

const mounted = '/pipeline';
const target = '/etc/signaldb/pipeline.yaml';

/** SignalDB and a container for each component. Compose runs these, so the pipeline names them by `config.endpoint`. */
export function toCompose(file: PipelineFile): string {
  const { spec, image } = file;
  const folder = dirname(file.path);
  const document = documentOf(file);
  const steps = containerSteps(spec);
  const serviceOf = ({ id }: StepSpec) => `step-${dnsLabel(id, 58)}`;
  for (const step of steps)
    document.setIn([...keyPathOf(step), 'config', 'endpoint'], `${serviceOf(step)}:${containerPortOf(step)}`);
  const relative = namedFiles(spec).filter(({ path }) => !isAbsolute(path));
  for (const { at, path } of relative) document.setIn(at, posix.join(mounted, path));
  const signaldb = {
    image,
    restart: 'unless-stopped',
    environment: { SIGNALDB_RUNNER_FILES: target },
    configs: [{ source: 'pipeline', target }],
    volumes: ['data:/data', ...(relative.length > 0 ? [{ type: 'bind', source: folder, target: mounted }] : [])],
    ports: [3200, 4317, 4318, 8082].map((port) => `127.0.0.1:${port}:${port}`),
  };
  const volumes = [
    'data',
    ...steps.flatMap((step) => step.volumes.flatMap(({ name, hostPath }) => (name && !hostPath ? name : []))),
  ];
  const compose = {
    name: dnsLabel(spec.name),
    services: { signaldb, ...Object.fromEntries(steps.map((step) => [serviceOf(step), containerOf(step, folder)])) },
    configs: { pipeline: { content: String(document) } },
    volumes: Object.fromEntries(volumes.map((name) => [name, {}])),
  };
  // Compose replaces $NAME in all values. Only the variables of secrets, which have no value, come from its environment.
  const verbatim = (_key: unknown, value: unknown) =>
    typeof value === 'string' ? value.replaceAll('$', '$$$$') : value;
  return `# docker compose -f THIS_FILE up\n${stringify(compose, verbatim, { version: '1.1', lineWidth: 0 })}`;
}

function containerOf(step: StepSpec, folder: string): object {
  const { cpu, memory } = step.resources.limits;
  const limits = {
    ...(cpu && { cpus: String(cpu.endsWith('m') ? Number.parseFloat(cpu) / 1000 : cpu) }),
    ...(memory && { memory: memory.replace(/i$/, '') }),
  };
  const mounts = [
    ...step.volumes.map(({ name, hostPath, mountPath, readOnly }) => ({
      type: hostPath ? 'bind' : 'volume',
      source: hostPath ? resolve(folder, hostPath) : name,
      target: mountPath,
      read_only: readOnly,
    })),
    ...step.secrets.flatMap(({ name, key = '', mountPath }) =>
      mountPath
        ? [{ type: 'bind', source: join(folder, 'secrets', name, key), target: mountPath, read_only: true }]
        : [],
    ),
  ];
  return {
    image: step.image,
    ...(step.command.length > 0 && { entrypoint: step.command }),
    ...(step.args.length > 0 && { command: step.args }),
    restart: step.restartPolicy === 'never' ? 'no' : 'unless-stopped',
    depends_on: ['signaldb'],
    environment: {
      PORT: `:${containerPortOf(step)}`,
      HEALTH_PORT: String(step.healthPort ?? defaultHealthPort),
      ...step.env,
      ...Object.fromEntries(step.secrets.flatMap(({ env }) => (env ? [[env, null]] : []))),
      COMPONENT_ID: step.id,
      COMPONENT_CONFIG: configJson(step),
      ENABLE_FLOWCTL: 'true',
      FLOWCTL_ENDPOINT: 'signaldb:8080',
    },
    ports: step.ports.flatMap(({ hostPort, containerPort }) =>
      hostPort ? `127.0.0.1:${hostPort}:${containerPort}` : [],
    ),
    volumes: mounts,
    deploy: { replicas: step.replicas, resources: { limits } },
  };
}
