// Checks of `collect` that need no cluster. `npm run test:cluster -- --mode collect` runs the programs.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parse, parseAllDocuments } from 'yaml';
import { releases } from '../releases/releases.ts';
import type { Helm } from './helm.ts';
import { type Manifest, podsOf } from './manifest.ts';
import { leakedSecrets, referenceFaults, securityFaults } from './pod-checks.ts';

const on = 'mode=single,collect.enabled=true';
const parts =
  'logs otlp zipkin syslog jaeger coreDns controlPlane kubelet annotatedPods apiServer events signaldb rules nodeExporter kubeStateMetrics monitors alertmanager'.split(
    ' ',
  );
const only = (part?: string) => [on, ...parts.map((each) => `collect.${each}.enabled=${each === part}`)].join(',');

interface Role extends Manifest {
  readonly rules: readonly { readonly resources?: readonly string[]; readonly verbs: readonly string[] }[];
}

const manifestsIn = (text: string): Manifest[] => parseAllDocuments(text).flatMap((document) => document.toJS() ?? []);
const filesOf = (manifests: readonly Manifest[], name: string) =>
  manifests.flatMap(({ data }) => (data?.[name] ? [parse(data[name])] : []));

/** Throws at the first fault. Returns a file with rendered objects, for the check against Kubernetes' schemas. */
export async function checkCollect(helm: Helm, chart: string, dir: string, isShort = false): Promise<string> {
  const render = (set: string, from = chart, ...flags: string[]) =>
    helm('template', 'signaldb', from, '--namespace', 'signaldb', '--set', set, ...flags);
  const all = await render(
    'collect.enabled=true,store.url=s3://bucket,tls.enabled=true,collect.clusterName=eu,collect.alertmanager.secrets={slack},rules.alertmanagers={http://other:9093},collect.jaeger.enabled=true,collect.syslog.enabled=true,prometheusService.enabled=true',
  );
  const manifests = manifestsIn(all);
  assert.deepEqual([...referenceFaults(manifests), ...leakedSecrets(manifests)], []);
  assert.deepEqual(filesOf(manifests, 'config.yaml')[0].rules, {
    alertmanagers: ['http://other:9093', 'http://signaldb-alertmanager.signaldb.svc:9093'],
    files: ['/etc/signaldb/rules'],
    kubernetesNamespaces: ['*'],
    kubernetesSelector: 'signaldb/evaluate!=false,app.kubernetes.io/part-of!=kube-prometheus-stack',
    kubernetesSkipEvaluated: true,
  });
  checkPipelines(manifests);
  checkPermissions(manifests);

  await checkFilters((set) => render(`${on},${set}`));

  const nothing = manifestsIn(await render(only()));
  assert.deepEqual(
    podsOf(nothing).map(({ owner }) => owner),
    podsOf(manifestsIn(await render('mode=single'))).map(({ owner }) => owner),
  );
  for (const part of isShort ? [] : parts) {
    const alone = manifestsIn(await render(only(part)));
    assert.ok(alone.length > nothing.length, `collect.${part} installs nothing`);
    checkPipelines(alone);
    const isRestricted = podsOf(alone).every((pod) => [...securityFaults(pod)].length === 0);
    assert.equal(isRestricted, !['logs', 'nodeExporter'].includes(part), `Pod Security of collect.${part}`);
  }

  const definitions = (objects: readonly Manifest[]) =>
    objects.filter(({ kind }) => kind === 'CustomResourceDefinition').map(({ spec }) => spec.names.kind);
  assert.deepEqual(definitions(manifests), ['PodMonitor', 'Probe', 'PrometheusRule', 'ScrapeConfig', 'ServiceMonitor']);
  const beside = await render(on, chart, '--api-versions', 'monitoring.coreos.com/v1/ServiceMonitor');
  assert.deepEqual(definitions(manifestsIn(beside)), ['PodMonitor', 'Probe', 'PrometheusRule', 'ScrapeConfig']);

  const openShift = await render(
    `${on},collect.nodeExporter.resources.limits=null`,
    chart,
    '--api-versions',
    'security.openshift.io/v1',
  );
  const exporter = podsOf(manifestsIn(openShift)).find(({ owner }) => owner.endsWith('node-exporter'))!;
  assert.equal(exporter.spec.securityContext.runAsUser, 65534);
  assert.equal(openShift.match(/resourceNames: \[privileged\]/g)?.length, 2);
  assert.deepEqual(
    [exporter.spec.serviceAccountName, exporter.containers[0]!.resources!.limits],
    ['signaldb-node-exporter', undefined],
  );

  // `helm upgrade --reuse-values` renders the templates with the values of the last release's chart.
  const reused = join(dir, 'reused');
  await cp(chart, reused, { recursive: true });
  const released = `${releases.at(-1)!.commit}:helm/signaldb/values.yaml`;
  await writeFile(join(reused, 'values.yaml'), execFileSync('git', ['show', released], { cwd: chart }));
  for (const set of [
    'mode=single',
    `${on},collect.otlp.enabled=false`,
    `${on},collect.events.enabled=false,dashboards.configMaps.enabled=true`,
  ])
    assert.equal(await render(`${set},auth.enabled=false`, reused), await render(`${set},auth.enabled=false`));

  const { collect } = parse(await readFile(join(chart, 'values.yaml'), 'utf8'));
  const tested = await readFile(join(import.meta.dirname, '../../cluster/images/collectors/go.mod'), 'utf8');
  const images = {
    prometheusreceiver: collect.collectorImage,
    'opentelemetry-operator': collect.monitors.image,
    'kube-state-metrics/v2': collect.kubeStateMetrics.image,
  };
  for (const [module, image] of Object.entries(images))
    assert.ok(
      tested.includes(`/${module} v${image.split(/:v?/)[1]}`),
      `the cluster test builds another version than ${image}`,
    );

  await writeFile(join(dir, 'collect.yaml'), all);
  return join(dir, 'collect.yaml');
}

/** Every pipeline drops and masks, also one whose processors the user has replaced. */
async function checkFilters(render: (set: string) => Promise<string>): Promise<void> {
  const own = 'collect.nodeCollector.config.service.pipelines.logs/pods.processors={memory_limiter}';
  const manifests = manifestsIn(await render(`${own},collect.dropMetrics={a|b,c},collect.logs.mask[0].pattern="x$`));
  checkPipelines(manifests);
  for (const { service, processors } of filesOf(manifests, 'collector.yaml')) {
    assert.deepEqual(processors['filter/drop-metrics'].metric_conditions, [
      'IsMatch(metric.name, "^(?:(?:a|b)|(?:c))$$")',
    ]);
    for (const [name, pipeline] of Object.entries<{ processors: string[] }>(service.pipelines)) {
      assert.equal(pipeline.processors.includes('filter/drop-metrics'), name.startsWith('metrics'));
      if (!name.startsWith('logs')) continue;
      assert.match(processors[pipeline.processors.at(-1)!].log_statements[0], /\(log.body, "\\"x\$\$", "\*\*\*"\)/);
    }
  }
  assert.match(await render('config.auth.auditTenant=audit'), /IsMatch\(log.body,\s+",\\"msg\\":\\"audit/);
  await assert.rejects(render('collect.logs.mask[0].pattern=(x'), /missing closing \)/);
}

/** A Collector doesn't start if a component is used but not defined, and ignores one that isn't used. */
function checkPipelines(manifests: readonly Manifest[]): void {
  for (const config of filesOf(manifests, 'collector.yaml')) {
    const pipelines = Object.values<Record<string, string[]>>(config.service.pipelines);
    for (const kind of ['receivers', 'processors', 'exporters'])
      assert.deepEqual(new Set(pipelines.flatMap((pipeline) => pipeline[kind])), new Set(Object.keys(config[kind])));
    assert.deepEqual(new Set(config.service.extensions), new Set(Object.keys(config.extensions)));
  }
}

/** No part can change an object, read a Secret of the release, or run commands through a kubelet. */
function checkPermissions(manifests: readonly Manifest[]): void {
  for (const { kind, metadata, rules } of manifests.filter(({ kind }) => kind.endsWith('Role')) as Role[]) {
    const isPublic = kind === 'Role' && 'namespace' in metadata && metadata.namespace === 'kube-public';
    for (const { resources = [], verbs } of rules) {
      assert.match(verbs.join(), /^(get|list|watch|,)+$/, metadata.name);
      if (!isPublic) assert.doesNotMatch(resources.join(), /secrets|configmaps|proxy|\*/, metadata.name);
    }
  }
  assert.equal(filesOf(manifests, 'targetallocator.yaml')[0].prometheus_cr.deny_fs_access_through_sms, true);
}
