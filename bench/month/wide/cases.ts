// What each part of the benchmark measures.
import assert from 'node:assert/strict';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { cluster } from '../../fleet/logs/lines.ts';
import { uncompressed } from '../../kit/sender.ts';
import { draw } from '../draw.ts';
import { day, hour, type Range } from '../times.ts';
import { panelCases } from './panels.ts';
import { cpuByNamespace, type Queries, type Query, queriesOf, rateQueries } from './queries.ts';
import type { Case } from './stage.ts';

/** How long metrics are kept. */
export const metricDays = 395;
const pageMsMax = 30_000;

const caseOf = (name: string, { signal, path, check }: Query): Case => ({
  name,
  signals: [signal],
  workOn:
    (original) =>
    async ({ tempoUrl }) => {
      const url = tempoUrl + path(original);
      const beganMs = performance.now();
      const response = await fetch(url, { headers: uncompressed });
      const text = await response.text();
      return {
        ms: performance.now() - beganMs,
        check: () =>
          response.ok ? check(JSON.parse(text), original) : assert.fail(`status ${response.status}: ${text}`),
      };
    },
});

const pageOf = (
  name: string,
  link: string,
  { start, end }: Range,
  printsRequests: boolean,
  content = 'tbody tr',
): Case => ({
  name,
  signals: ['traces', 'logs', 'metrics'],
  workOn:
    () =>
    async ({ tempoUrl }) => {
      const { startBrowser, Tab } = await import('../../../tests/interop/console/browser.ts');
      await using browser = await startBrowser();
      const tab = await Tab.open(browser, tempoUrl);
      // Without a GPU, animations take most of a core from the server.
      await tab.page.emulateMedia({ reducedMotion: 'reduce' });
      const beganMs = performance.now();
      const print = (what: string, url: string) =>
        printsRequests &&
        console.log(
          `${what} after ${Math.round(performance.now() - beganMs)} ms: ${decodeURIComponent(url.slice(tempoUrl.length).replaceAll('+', ' '))}`,
        );
      tab.page
        .on('request', (request) => print('asked', request.url()))
        .on('response', (response) => print('got', response.url()));
      const { completeMs, problems } = await Promise.race([
        draw(tab, `#/${link}&from=${1000 * start}&to=${1000 * end}`, content),
        sleep(pageMsMax, { completeMs: pageMsMax, problems: ['the page is incomplete'] }, { ref: false }),
      ]);
      if (printsRequests) await tab.page.screenshot({ path: join(tmpdir(), `${name.replace(/\W+/g, '-')}.png`) });
      const gaps = await tab.page.getByText(/ (is|are) missing/).allTextContents();
      return { ms: completeMs, check: () => assert.deepEqual([...problems, ...gaps], []) };
    },
});

const ofJob = `job="${cluster.namesOf(10, 0).job}"`;
/** A path, its parameters, and an element of its content. A service's page has its statements and its calls to models. */
const views: Readonly<Record<string, readonly [string, Record<string, string>, string]>> = {
  "a service's exceptions": ['exceptions', { service: 'svc-3' }, '.exception'],
  'what is different': ['traces', { service: 'svc-3', show: 'differences' }, '.differences'],
  "a service's metrics": ['metrics', { target: ofJob, filter: ofJob }, '.metric-grid li'],
};

/** Any request. `START` and `END` in its path stand for the range. */
export function customCase(path: string, end: number, days: number): Case {
  const signal = path.startsWith('/loki') ? 'logs' : path.startsWith('/prometheus') ? 'metrics' : 'traces';
  return caseOf('the request', {
    signal,
    path: () => path.replaceAll('START', `${end - days * day}`).replaceAll('END', `${end}`),
    check: (body) => console.log(JSON.stringify(body).slice(0, 1000)),
  });
}

/** By the names of the parts. All ranges end at the Unix time `end`. */
export function casesOf(end: number, days: number, printsRequests: boolean): Readonly<Record<string, readonly Case[]>> {
  const last = (seconds: number): Range => ({ start: end - seconds, end });
  const named = (title: string, queries: Queries): Case[] =>
    Object.entries(queries).map(([name, query]) => caseOf(`${title}: ${name}`, query));
  const pageRanges = { '15 minutes': 900, 'an hour': hour, 'a day': day, 'a week': 7 * day, 'a month': 30 * day };
  return {
    recent: named('15 minutes', queriesOf(last(900))),
    dense: named('6 hours', queriesOf(last(6 * hour))),
    month: named(`${days} days`, queriesOf(last(days * day))),
    year: named(`${metricDays} days`, rateQueries(last(metricDays * day), hour)),
    steps: [1, 7].map((count) =>
      caseOf(`${24 * count} hours: CPU by namespace, at steps of 5 minutes`, cpuByNamespace(last(count * day), 300)),
    ),
    views: Object.entries(views).map(([title, [path, parameters, content]]) =>
      pageOf(`an hour: ${title}`, `${path}?${new URLSearchParams(parameters)}`, last(hour), printsRequests, content),
    ),
    panels: panelCases(end, printsRequests),
    console: Object.entries(pageRanges).flatMap(([title, seconds]) => [
      pageOf(`${title}: the first page`, '?', last(seconds), printsRequests),
      pageOf(`${title}: a service's page`, 'service?name=svc-3', last(seconds), printsRequests),
    ]),
  };
}
