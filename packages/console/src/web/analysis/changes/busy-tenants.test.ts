import { expect, it } from '@jest/globals';
import type { Source } from '../source.ts';
import { loadChangedServices } from './change-ranking.ts';

const toMs = 36_000_000;

/** Each service has steady requests and rare errors. The service 1 calls the service 0, which may fail. */
async function compare(services: number, { isFailing = false, perSecond = 10 } = {}) {
  const sent: { query: string; step: number }[] = [];
  let seed = 1;
  const random = () => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed / 2_147_483_647;
  };
  async function get(path: string, params: Record<string, unknown>) {
    const [query, step] = [String(params.q ?? params.query), Number.parseInt(String(params.step), 10)];
    sent.push({ query, step });
    if (!path.startsWith('api/metrics')) return { data: { result: [], alerts: [] } };
    const [start, end] = [Number(params.start), Number(params.end)];
    const times = Array.from({ length: (end - start) / step }, (_, i) => start + (i + 1) * step);
    const seriesOf = (names: Record<string, string>, valueAt: (time: number) => number) => ({
      labels: Object.entries(names).map(([key, stringValue]) => ({ key, value: { stringValue } })),
      samples: times.map((time) => ({ timestampMs: 1000 * time, value: valueAt(time) })),
    });
    if (query.includes('parent.kind)'))
      return { series: [seriesOf({ 'resource.service.name': 's0', 'parent.resource.service.name': 's1' }, () => 1)] };
    if (!/by\((kind|resource.service.name(,status(,kind)?)?)\)/.test(query)) return {};
    const errorsOf = (service: number, time: number) =>
      isFailing && service === 0 && time > toMs / 1000 - 300 ? perSecond * step : Number(random() < step / 400);
    const series = Array.from({ length: services }, (_, i) => {
      const labels = { 'resource.service.name': `s${i}` };
      if (!query.includes(',status')) return seriesOf(labels, () => perSecond * step);
      const errors = new Map(times.map((time) => [time, errorsOf(i, time)]));
      return [
        seriesOf({ ...labels, status: 'error' }, (time) => errors.get(time)!),
        seriesOf({ ...labels, status: 'unset' }, (time) => perSecond * step - errors.get(time)!),
      ];
    });
    return { series: series.flat() };
  }
  return { sent, ...(await loadChangedServices({ fromMs: toMs - 900_000, toMs, get } as Source)) };
}

it('finds no change in the rare errors of hundreds of services', async () => {
  expect((await compare(300)).services.map(({ service }) => service)).toEqual([]);
});

it.each([
  [1, 15],
  [1000, 60],
])('counts the lines of services with %d requests a second in steps of %d s', async (perSecond, step) => {
  const { sent } = await compare(3, { perSecond });
  expect(sent.find(({ query }) => query.startsWith('sum by (service_name)'))!.step).toBe(step);
});

it('scans the operations and lines of a large tenant only for the changed services and their callers', async () => {
  const { sent, services, isSampled } = await compare(120, { isFailing: true });
  expect([services[0]!.service, isSampled]).toEqual(['s0', true]);
  const scans = sent.filter(({ query }) => /parent\.name|thrown/.test(query));
  expect(scans.map(({ query }) => /=~ ?"(.*?)"/.exec(query)?.[1])).toEqual(Array(4).fill('s0|s1'));
  const ofParents = sent.filter(({ query }) => query.includes('parent.'));
  expect(new Set(ofParents.map(({ query }) => query.endsWith('reach=5m)')))).toEqual(new Set([true]));
});
