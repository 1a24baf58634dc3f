import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client, credentials, Metadata } from '@grpc/grpc-js';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { KeyValue } from '@signaldb/proto/opentelemetry/proto/common/v1/common';
import {
  QueryInstantRequest,
  QueryRangeRequest,
  SearchRequest,
  StreamingQuerierService,
  TraceByIDResponse,
} from '@signaldb/proto/tempopb/tempo';
import { createSystemClient, type SystemClient } from './client.ts';
import { type Cluster, startCluster } from './cluster.ts';
import { shopTrace } from './shop-trace.ts';

interface Method<Request, Response> {
  readonly path: string;
  readonly requestSerialize: (request: Request) => Buffer;
  readonly responseDeserialize: (bytes: Buffer) => Response;
}

const textOf = (label: KeyValue | undefined): unknown => label?.value?.value?.value;

/** Requests that Grafana's data source for Tempo and its app Traces Drilldown send. */
describe('Grafana', () => {
  let dir: string;
  let cluster: Cluster;
  let user: SystemClient;
  let client: Client;
  const traces = [shopTrace('checkout'), shopTrace('cart')];
  const [start, end] = [Math.floor(Date.now() / 1000) - 3600, Math.floor(Date.now() / 1000) + 600];
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'signaldb-grafana-'));
    cluster = await startCluster({ dir, processes: 'one', ports: 'free', isPatient: true });
    await cluster.ready();
    user = createSystemClient({ ports: cluster.ports });
    client = new Client(`127.0.0.1:${cluster.ports.routerHttp}`, credentials.createInsecure());
    for (const { request } of traces) await user.sendTracesGrpc(request);
  });
  afterAll(async () => {
    client?.close();
    await user?.close();
    await cluster?.stop('SIGKILL');
    rmSync(dir, { recursive: true, force: true });
  });

  async function stream<Q, A>({ path, requestSerialize, responseDeserialize }: Method<Q, A>, request: Q): Promise<A[]> {
    const metadata = new Metadata();
    // Grafana's server adds the header that the browser's request had already.
    for (let i = 0; i < 2; i++) metadata.add('x-scope-orgid', 'default');
    const messages = client.makeServerStreamRequest(path, requestSerialize, responseDeserialize, request, metadata);
    const answers: A[] = [];
    for await (const message of messages) answers.push(message);
    return answers;
  }

  const measure = async (query: string, step: number) => {
    const times = { start: `${start}000000000`, end: `${end}000000000`, step: `${step}000000000` };
    const answers = await stream(
      StreamingQuerierService.metricsQueryRange,
      QueryRangeRequest.fromJSON({ query, ...times }),
    );
    return answers.flatMap(({ series }) => series);
  };

  it.each<[string, string | object]>([
    ['/api/echo', 'echo\n'],
    ['/api/status/buildinfo', { version: expect.stringMatching(/^2\./) }],
    [
      '/api/v2/search/tags?limit=5000',
      { scopes: expect.arrayContaining([{ name: 'resource', tags: ['deployment.environment', 'service.name'] }]) },
    ],
    [
      `/api/v2/search/tag/resource.service.name/values?limit=5000&q=${encodeURIComponent('{status=error}')}`,
      { tagValues: ['cart', 'checkout'].map((value) => ({ type: 'string', value })) },
    ],
    ['/api/search/tag/service.name/values', { tagValues: ['cart', 'checkout'] }],
    ['/api/search?tags=service.name%3DCheck%20payment.provider%3Dac', { traces: [{ rootServiceName: 'checkout' }] }],
  ])('asks for %s', async (path, expected) => {
    const { status, body } = await user.tempo(path);
    expect(status).toBe(200);
    if (typeof expected === 'string') expect(body).toBe(expected);
    else expect(body).toMatchObject(expected);
  });

  it('finds traces, and opens them', async () => {
    const structure =
      '({nestedSetParent<0 && true} &>> {status = error}) || ({nestedSetParent<0 && true}) | select(status, resource.service.name, name, nestedSetParent, nestedSetLeft, nestedSetRight)';
    const request = { Query: structure, Start: start, End: end, Limit: 200, SpansPerSpanSet: 20 };
    const [answer] = await stream(StreamingQuerierService.search, SearchRequest.fromJSON(request));
    expect(answer!.traces.map(({ rootServiceName }) => rootServiceName).toSorted()).toEqual(['cart', 'checkout']);
    for (const { traceID, spanSets } of answer!.traces) {
      expect(spanSets[0]!.spans.map(({ name }) => name).toSorted()).toEqual(['POST /order', 'pay']);
      const response = await fetch(
        `http://127.0.0.1:${cluster.ports.routerHttp}/api/v2/traces/${traceID}?start=${start}&end=${end}`,
        { headers: { accept: 'application/protobuf' } },
      );
      const { trace } = TraceByIDResponse.decode(new Uint8Array(await response.arrayBuffer()));
      const scopes = trace!.resourceSpans.flatMap(({ scopeSpans }) => scopeSpans);
      expect(scopes.flatMap(({ spans }) => spans)).toHaveLength(3);
    }
  });

  it.each([
    ['{nestedSetParent<0 && true} | rate() with(sample=true)', 1],
    ['{true && status=error} | rate() with(sample=true)', 1],
    ['{nestedSetParent<0 && true} | histogram_over_time(duration) with(sample=true)', 1],
    ['{nestedSetParent<0 && true && resource.service.name != nil} | rate() by(resource.service.name)', 2],
    ['{true} | quantile_over_time(duration, 0.9) by(resource.service.name)', 2],
  ])('draws %s', async (query, count) => {
    const series = await measure(query, 15);
    expect(series).toHaveLength(count);
    for (const { samples, exemplars, labels } of series) {
      expect(labels.length).toBeGreaterThan(0);
      expect(samples.some(({ value }) => value > 0)).toBe(true);
      const ids = exemplars.map((exemplar) => textOf(exemplar.labels.find(({ key }) => key === 'trace:id')));
      expect(traces.map(({ traceId }) => traceId)).toEqual(expect.arrayContaining(ids));
      expect(ids.length).toBeGreaterThan(0);
    }
  });

  it('compares spans by a single sample for the whole range', async () => {
    const series = await measure('{true} | compare({status = error}, 10)', end - start);
    const counts = series.flatMap(({ labels, samples }) => {
      const values = labels.map(textOf);
      return values.includes('selection') && values.includes('acme') ? [samples.map(({ value }) => value)] : [];
    });
    expect(counts).toEqual([[2]]);
  });

  it('asks for one value of each series', async () => {
    const request = { query: '{} | count_over_time()', start: `${start}000000000`, end: `${end}000000000` };
    const answers = await stream(StreamingQuerierService.metricsQueryInstant, QueryInstantRequest.fromJSON(request));
    expect(answers.flatMap(({ series }) => series.map(({ value }) => value))).toEqual([6]);
  });
});
