import { isUtf8 } from 'node:buffer';
import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, isAbsolute, posix, resolve } from 'node:path';
import { stringify } from 'yaml';
import { dnsLabel, podSecurity, podSpecOf } from '../launch/pod-spec.ts';
import { containerSteps, documentOf, namedFiles, type PipelineFile } from './pipeline-text.ts';

const yamlOf = (value: object): string =>
  stringify(value, { version: '1.1', lineWidth: 0, aliasDuplicateObjects: false });

/** The pipeline and its definitions as the entries of a ConfigMap, which has no folders. */
function bundle(file: PipelineFile) {
  const document = documentOf(file);
  const files: Record<string, string> = {};
  const binaryFiles: Record<string, string> = {};
  const sources = new Map<string, string>();

  function add(path: string): string {
    const name = basename(path).replace(/[^\w.-]/g, '-');
    if (sources.get(name) === path) return name;
    if (sources.has(name)) throw new Error(`${path} and ${sources.get(name)} have the same name. Rename one.`);
    if (!existsSync(path)) throw new Error(`The pipeline needs ${path}, which doesn't exist.`);
    sources.set(name, path);
    const bytes = readFileSync(path);
    const addImport = (line: string, start: string, imported: string) => {
      const candidates = ['.', '..', '../..', '../../..'].map((up) => resolve(dirname(path), up, imported));
      const found = candidates.find((candidate) => existsSync(candidate));
      return found && !imported.startsWith('google/protobuf/') ? `${start}"${add(found)}"` : line;
    };
    if (!isUtf8(bytes) || bytes.includes(0)) binaryFiles[name] = bytes.toString('base64');
    else files[name] = bytes.toString().replace(/^(\s*import\s+(?:public\s+)?)["'](.+?)["']/gm, addImport);
    return name;
  }

  for (const { at, path, isDefinition } of namedFiles(file.spec)) {
    if (isDefinition) document.setIn(at, add(resolve(dirname(file.path), path)));
    // The ConfigMap can't be written, so data goes to the pod's volume.
    else if (!isAbsolute(path)) document.setIn(at, posix.join('/data/files', path));
  }
  const steps = containerSteps(file.spec);
  for (const step of steps) podSpecOf(step, {});
  if (file.spec.driver) document.setIn(['spec', 'driver'], 'kubernetes');
  return {
    files: { [`${file.spec.name}.yaml`]: String(document), ...files },
    binaryFiles,
    hasImages: steps.length > 0,
  };
}

/** Values for SignalDB's chart. */
export function toHelmValues(file: PipelineFile): string {
  const { files, binaryFiles, hasImages } = bundle(file);
  const pipelines = {
    files,
    ...(Object.keys(binaryFiles).length > 0 && { binaryFiles }),
    ...(hasImages && { workloads: true }),
  };
  return `# helm upgrade signaldb helm/signaldb --reset-then-reuse-values --values THIS_FILE\n${yamlOf({ pipelines })}`;
}

/** One pod of SignalDB for this pipeline alone. It has no accounts, so it listens only for `kubectl port-forward`. */
export function toManifests(file: PipelineFile): string {
  const { files, binaryFiles, hasImages } = bundle(file);
  const name = dnsLabel(file.spec.name, 50);
  const labels = { 'app.kubernetes.io/name': 'signaldb-pipeline', 'app.kubernetes.io/instance': name };
  const metadata = { name, namespace: file.spec.namespace, labels };
  const ownFields = { NAME: 'metadata.name', NAMESPACE: 'metadata.namespace', UID: 'metadata.uid', IP: 'status.podIP' };
  const container = {
    name: 'signaldb',
    image: file.image,
    env: [
      { name: 'SIGNALDB_LISTEN_HOST', value: '127.0.0.1' },
      { name: 'SIGNALDB_RUNNER_FILES', value: '/etc/signaldb/pipelines' },
      { name: 'RUNNER_RELEASE', value: name },
      ...Object.entries(hasImages ? ownFields : {}).map(([key, fieldPath]) => ({
        name: `RUNNER_POD_${key}`,
        valueFrom: { fieldRef: { fieldPath } },
      })),
    ],
    resources: { requests: { cpu: '250m', memory: '1Gi' }, limits: { memory: '3Gi' } },
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
    volumeMounts: [
      { name: 'pipelines', mountPath: '/etc/signaldb/pipelines' },
      { name: 'data', mountPath: '/data' },
    ],
  };
  const pod = {
    serviceAccountName: name,
    automountServiceAccountToken: hasImages,
    enableServiceLinks: false,
    securityContext: podSecurity,
    containers: [container],
    volumes: [{ name: 'pipelines', configMap: { name } }],
  };
  const claim = {
    metadata: { name: 'data' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '20Gi' } } },
  };
  const rbac = 'rbac.authorization.k8s.io';
  const rules = [
    { apiGroups: ['apps'], resources: ['deployments'], verbs: ['create', 'deletecollection'] },
    { apiGroups: [''], resources: ['pods'], verbs: ['list'] },
  ];
  const binding = { roleRef: { apiGroup: rbac, kind: 'Role', name }, subjects: [{ kind: 'ServiceAccount', name }] };
  const rights = [
    { apiVersion: `${rbac}/v1`, kind: 'Role', metadata, rules },
    { apiVersion: `${rbac}/v1`, kind: 'RoleBinding', metadata, ...binding },
  ];
  const spec = { serviceName: name, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod } };
  const objects = [
    { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: files, binaryData: binaryFiles },
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata },
    ...(hasImages ? rights : []),
    { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata, spec: { ...spec, volumeClaimTemplates: [claim] } },
  ];
  return `# kubectl apply -f THIS_FILE\n# kubectl port-forward ${name}-0 3200 4317 4318 8082\n${objects.map(yamlOf).join('---\n')}`;
}
