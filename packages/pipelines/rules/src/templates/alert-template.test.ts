import { expect, test } from '@jest/globals';
import { withKeptBytes } from '@signaldb/query-kit/testing';
import { Expander, parseAlertTemplate } from './alert-template.ts';

const sample = { labels: ['__name__', 'up', 'instance', 'db.shop.org:5432', 'note', '{{ $value }}'], value: 1_048_576 };

function expander() {
  const queries: string[] = [];
  async function query(expr: string) {
    queries.push(expr);
    if (expr === 'broken') throw new Error('no querier');
    return expr === 'none' ? [] : ['b', 'a'].map((job, i) => ({ labels: ['job', job], value: i + 0.5 }));
  }
  const site = { externalUrl: 'https://a.org/db', externalLabels: ['site', 'north'], tenant: 'shop' };
  const own = new Expander({ ...site, timeMs: 1500, query });
  return { queries, expand: (source: string) => own.expand(parseAlertTemplate('A', source), sample) };
}

const each = (name: string, ...values: (number | string)[]) => values.map((value) => `{{ ${name} ${value} }}`).join();

test.each([
  ['{{ $labels.__name__ }}|{{ .Labels.missing }}|{{ $value }}|{{ $labels.note }}', 'up||1.048576e+06|{{ $value }}'],
  ['{{ $externalLabels }} {{ $externalURL }} {{ pathPrefix }} {{ now }}', 'map[site:north] https://a.org/db /db 1.5'],
  [each('humanize', '$value', 0, -1500, 0.012, '"NaN"', 999.99), '1.049M,0,-1.5k,12m,NaN,1000'],
  [each('humanize1024', '$value', 1024, 0.5), '1Mi,1ki,0.5'],
  [
    each('humanizeDuration', 0, 0.25, 59.5, 135, -3600, 90_061, '"+Inf"'),
    '0s,250ms,59.5s,2m 15s,-1h 0m 0s,1d 1h 1m 1s,+Inf',
  ],
  [each('humanizePercentage', 0.959, '"1"'), '95.9%,100%'],
  [each('humanizeTimestamp', 1.5, '"NaN"'), '1970-01-01 00:00:01.5 +0000 UTC,NaN'],
  ['{{ (toTime 86400).Format "2006-01-02" }} {{ toDuration 90 }} {{ parseDuration "-1h" }}', '1970-01-02 1m30s -3600'],
  [each('stripPort', '$labels.instance', '"[::1]:80"', '"::1"', '"a"'), 'db.shop.org,::1,::1,a'],
  [each('stripDomain', '$labels.instance', '"10.0.0.1:80"', '"a.b"'), 'db:5432,10.0.0.1:80,a'],
  ['{{ reReplaceAll "(a)b" "x$1" "ab" }} {{ match "^a" "ab" }} {{ title "it\'s a DB" }}', "xa true It's A DB"],
  [
    '{{ toUpper "a" }}{{ toLower "B" }} {{ urlQueryEscape "a&b c" }} {{ graphLink "a#b" }}',
    'Ab a%26b+c /#/metrics?q=a%23b&tenant=shop',
  ],
  ['{{ define "x" }}{{ .arg1 }}{{ end }}{{ template "x" (args 1 2) }}', '2'],
  ['{{ with query "x" }}{{ . | first | value }} {{ . | first | label "job" }}{{ end }}', '0.5 b'],
  ['{{ range query "x" | sortByLabel "job" }}{{ .Labels.job }}={{ .Value }} {{ end }}', 'a=1.5 b=0.5 '],
])('expands %s', async (source, text) => {
  expect(await expander().expand(source)).toEqual({ text });
});

test.each([
  ['{{ humanize "x" }}', /invalid syntax/],
  ['{{ query "none" | first }}', /vector with no elements/],
  ['{{ query "broken" }}', /no querier/],
  ['{{ printf "%040000d" 1 | query }}', /query has more than 32768 characters/],
  ['{{ range 40000 }}{{ humanize 1.5 }}{{ end }}', /too much work/],
  ['{{ value 1 }}', /expected a sample/],
  ['{{ match "(" "a" }}', /error calling match/],
  ['{{ range 100000 }}{{ range 100000 }}a{{ end }}{{ end }}', /too much work/],
  ['{{ define "x" }}{{ template "x" }}{{ end }}{{ template "x" }}', /too much work/],
])('turns the failure of %s into its text', async (source, cause) => {
  const { text } = await expander().expand(source);
  expect(text).toMatch(/^<error expanding template: /);
  expect(text).toMatch(cause);
});

test('runs each query once for all alerts', async () => {
  const { expand, queries } = expander();
  for (let i = 0; i < 2; i++) await expand('{{ query "x" }}{{ query "y" }}{{ query "x" }}');
  expect(queries).toEqual(['x', 'y']);
});

test('keeps nothing of the longer strings that its results are cut from', async () => {
  const { expand } = expander();
  const sources = ['{{ printf "%01000000d" 1 }}', '{{ slice (printf "%01000000d" 1) 0 50 }}'];
  const { result, keptBytes } = await withKeptBytes(() => Promise.all(Array(40).fill(sources).flat().map(expand)));
  expect(result.slice(0, 2).map(({ text }) => text.length)).toEqual([32_768, 50]);
  expect(keptBytes).toBeLessThan(20 << 20);
});

test('limits the series that all queries of a rule return', async () => {
  const query = async () => Array(100_001).fill(sample);
  const own = new Expander({ externalUrl: '', externalLabels: [], timeMs: 0, query });
  const { queryError } = await own.expand(parseAlertTemplate('A', '{{ query "x" | len }}'), sample);
  expect(queryError?.message).toMatch(/more than 100000 series/);
});
