import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import type { Helm } from './helm.ts';
import { type Manifest, podsOf } from './manifest.ts';

/** https://kubernetes.io/docs/concepts/overview/working-with-objects/labels/#syntax-and-character-set */
const labelValue = /^([A-Za-z0-9]([A-Za-z0-9._-]{0,61}[A-Za-z0-9])?)?$/;

/** A version with build metadata, as Flux makes it. */
const version = `0.2.0+${'0123456789abcdef'.repeat(4)}.1`;

const parentChart = `apiVersion: v2
name: platform
version: 1.0.0
dependencies: [{ name: signaldb, version: "${version}", condition: signaldb.enabled }]
`;

/**
 * Packages the chart with such a version, and renders it as a part of another chart. Returns one line for each fault.
 * @param dir a folder for the files
 */
export async function packagingFaults(helm: Helm, chart: string, dir: string): Promise<string[]> {
  const parent = join(dir, 'platform');
  await mkdir(parent);
  await writeFile(join(parent, 'Chart.yaml'), parentChart);
  await helm('package', chart, '--version', version, '--app-version', version, '--destination', join(parent, 'charts'));
  const values = 'signaldb.enabled=true,signaldb.seaweedfs.enabled=true,global.domain=example.com';
  const text = await helm('template', 'platform', parent, '--set', values);
  const manifests = parseAllDocuments(text).flatMap((document) => (document.toJS() as Manifest | null) ?? []);
  const pods = podsOf(manifests);
  const labels = [...manifests.map(({ metadata }) => metadata.labels ?? {}), ...pods.map((pod) => pod.labels)];
  const invalid = labels.flatMap(Object.entries).filter(([, value]) => !labelValue.test(value));
  return [
    ...(pods.length === 0 ? ['as a subchart, the chart has no pods'] : []),
    ...invalid.map(([name, value]) => `the label ${name} has the invalid value ${value}`),
    ...pods.filter((pod) => pod.labels['helm.sh/chart']).map(({ owner }) => `each chart version replaces ${owner}`),
  ];
}
