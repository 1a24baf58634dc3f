// Sends requests through a server of its own, so that V8 has compiled the router's code before the first query of metrics.
// The server has no port, its querier is a stand-in, and nothing is counted.

import type { Access } from '@signaldb/access';
import { type LocalQuerier, type PromqlResult, queryOutcome, referTo } from '@signaldb/protocol';
import { disposable } from '@signaldb/runtime/async';
import type { RouterConfig } from '../config.ts';
import { createHttpServer } from '../http/http-server.ts';
import { sendInnerRequest } from '../http/inner-requests.ts';
import { addQueryRoutes } from './http-api.ts';

const passes = 30;
const labels = ['__name__', 'up', 'instance', 'localhost:9090', 'job', 'prometheus'];
const outcome = queryOutcome.parse(Buffer.from('{"status":"COMPLETE","metrics":{}}'));

function sampleResult(steps: number): PromqlResult {
  const timesMs = Float64Array.from({ length: steps }, (_, step) => 1.8e12 + 15_000 * step);
  const series = Array.from({ length: 20 }, (_, i) => {
    const values = timesMs.map((_, step) => (i + step) / (i % 2 === 0 ? 1 : 7));
    return { labels, timesMs, values, histograms: undefined };
  });
  return { type: steps > 1 ? 'matrix' : 'vector', series, warnings: [], infos: [] };
}

const standIn: LocalQuerier = {
  async answer(ticket) {
    if (ticket.kind === 'promql') return { batches: referTo(sampleResult(ticket.stepMs ? 20 : 1)), outcome };
    return { batches: referTo(ticket.kind === 'metric_series' ? [{ labels }] : [{ text: 'up' }]), outcome };
  },
};

/** @throws Error if a request fails */
export async function warmUpPrometheusApi(config: RouterConfig, access: Access): Promise<void> {
  const uncounted = { requests: { answered() {}, failed() {} }, onError() {} };
  await using app = disposable(createHttpServer({ access, ...uncounted }));
  await app.register(
    async (api) => addQueryRoutes(api, { config, source: { queriers: () => [], local: standIn }, ...uncounted }),
    { prefix: '/api' },
  );
  const caller = {
    account: { name: 'warm-up', tenants: ['default'], write: false },
    signal: new AbortController().signal,
  };
  const form = 'query=up&match%5B%5D=up&time=1800000000.5&start=1800000000&end=1800000300&step=15';
  const headers = { 'content-type': 'application/x-www-form-urlencoded', 'accept-encoding': 'gzip' };
  for (let pass = 0; pass < passes; pass++)
    for (const path of ['/api/query', '/api/query_range', '/api/series', '/api/label/job/values']) {
      const request =
        pass % 2 === 0 ? { url: `${path}?${form}` } : { url: path, method: 'POST' as const, payload: form };
      const { status, body } = await sendInnerRequest(app, caller, { ...request, headers });
      await body.toArray();
      if (status !== 200) throw new Error(`a sample request to ${path} has failed with the status ${status}`);
    }
}
