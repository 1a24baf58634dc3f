// The monitors' Collector of the production preset, as a process on this machine.
import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { freePorts } from '@signaldb/runtime/testing/free-ports';
import { parse, parseAllDocuments } from 'yaml';
import { chartCollector } from '../../cluster/images/collectors.ts';
import { runCollector } from '../opentelemetry/collector.ts';
import type { SuiteContext } from '../suite.ts';
import { installHelm } from './helm.ts';

const chart = join(import.meta.dirname, '../../../helm/signaldb');

/** The rendered Collector. */
export interface MonitorCollector {
  /** The rules of the default scrape class, in Prometheus' spelling. */
  readonly scrapeClass: Record<'relabelings' | 'metricRelabelings', object[]>;
  readonly limitMib: number;
  /** Changes only its addresses, and states the memory limit that it would read from its container. */
  start(urls: Record<'allocator' | 'write', string>, dir: string): Promise<AsyncDisposable & { peakMib(): number }>;
}

export async function renderMonitorCollector({ cacheDir, log }: SuiteContext): Promise<MonitorCollector> {
  const program = await chartCollector(cacheDir, log);
  const helm = await installHelm(cacheDir, log);
  const text = await helm(
    ...['template', 'signaldb', chart, '--show-only=templates/collect/monitor-collector.yaml'],
    `--values=${chart}/values-production.yaml`,
    '--set=collect.enabled=true,store.url=s3://bucket,auth.enabled=false,tls.enabled=false',
  );
  const objects = parseAllDocuments(text).flatMap((document) => document.toJS() ?? []);
  const files: Record<string, string> = Object.assign({}, ...objects.map(({ data }) => data));
  const [{ args, env, resources }] = objects.find(({ kind }) => kind === 'Deployment').spec.template.spec.containers;
  const limitMib = 1024 * Number(resources.limits.memory.replace('Gi', ''));
  const allocatorConfig = files['targetallocator.yaml']!.replace(/(source|target)Label/g, '$1_label');
  return {
    scrapeClass: parse(allocatorConfig).prometheus_cr.scrape_classes[0],
    limitMib,
    async start({ allocator, write }, dir) {
      const [metricsPort, healthPort] = await freePorts(2);
      const config = parse(files['collector.yaml']!.replaceAll('8888', String(metricsPort)));
      config.extensions.health_check.endpoint = `127.0.0.1:${healthPort}`;
      config.receivers.prometheus.target_allocator.endpoint = allocator;
      config.exporters.prometheus_remote_write.http.endpoint = write;
      const limiter = config.processors.memory_limiter;
      for (const key of ['limit', 'spike_limit'])
        limiter[`${key}_mib`] = Math.floor((limitMib * limiter[`${key}_percentage`]) / 100);
      const file = join(dir, 'collector.yaml');
      await writeFile(file, JSON.stringify(config));
      const variables = env.map(({ name, value = 'test' }: Record<string, string>) => [name, value]);
      const { pid, stop } = await runCollector(program, [file], Object.fromEntries(variables), args.slice(1));
      return {
        peakMib: () => Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))![1]) >> 10,
        [Symbol.asyncDispose]: stop,
      };
    },
  };
}
