// The search of the logs, run by LogQL's own pipeline. This file is outside of `web` because that needs Node's types.
import { expect, it } from '@jest/globals';
import { compileEntries, parseLogQuery } from '@signaldb/logql';
import {
  completedLabel,
  completionsOf,
  exactTerm,
  fieldTerm,
  logQuery,
  looserSearches,
  searchedStrings,
  searchIn,
  searchReading,
  stricterSearches,
} from './web/model/log-search.ts';
import { hasPattern, idsOf, jsonFields, messageKey, withOutcome } from './web/model/log-text.ts';

const [trace, span] = ['4bf92f3577b34da6a3ce929d0e0e4736', '00f067aa0ba902b7'];
const lines: Record<string, readonly [line: string, labels?: Record<string, string>]> = {
  crash: [
    'request was aborted',
    { exception_type: 'KeyError', exception_message: 'the ledger is locked', trace_id: trace },
  ],
  json: [
    String.raw`{"msg": "said \"no\" to Zo\u00eb", "status": 500, "{Original Format}": "a {b}", "user": {"id": 7, "name": "ann"}}`,
  ],
  logfmt: ['user=anna status=5001 url=http://shop/cart?a=1 note="was paid"', { detected_level: 'warn' }],
  plain: ['aborted, as it was 12:30:45', { service_name: 'shop-worker' }],
};

function found(search: string, among = lines): string {
  const run = compileEntries(parseLogQuery(logQuery('', search, [])).stages, 0n);
  const passes = ([line, labels = {}]: (typeof lines)[string]) =>
    run({ timeNs: 0n, line, stream: new Map(), metadata: new Map(Object.entries(labels)) });
  return Object.keys(among)
    .filter((name) => passes(among[name]!))
    .join(' ');
}

it.each([
  ['keyerror', 'crash'],
  ['ledger aborted', 'crash'],
  [trace, 'crash'],
  [trace.slice(0, 12), 'crash'],
  [`00-${trace}-${span}-01`, 'crash'],
  ['577', ''],
  ['was aborted', 'crash plain'],
  ['"was aborted"', 'crash'],
  ['aborted -locked', 'plain'],
  ['aborted AND NOT "it was"', 'crash'],
  ['was KeyError OR level:warn', 'crash logfmt'],
  ['exception.type:keyerror', 'crash'],
  ['exception.type:Key', ''],
  ['exception_type:Key*', 'crash'],
  ['exception.message:"is locked"', ''],
  ['exception.message:"*is locked"', 'crash'],
  ['-exception.type:* aborted', 'plain'],
  ['service:shop', ''],
  ['service:shop-worker', 'plain'],
  ['status:500', 'json'],
  ['user.name:ann', 'json'],
  ['user:ann', ''],
  ['user:anna', 'logfmt'],
  ['note:paid', ''],
  ['note:*paid', 'logfmt'],
  ['url:http://shop/cart?a=1', 'logfmt'],
  [fieldTerm('msg', 'said "no" to Zoë'), 'json'],
  [fieldTerm('{Original Format}', 'a {b}'), 'json'],
  ['"status":500', 'json'],
  ['zoë', 'json'],
  ['http://shop/cart?a=1', 'logfmt'],
  ['12:30:45', 'plain'],
  ['"status":', 'json'],
  ['OR', 'crash json plain'],
  ['") or label("', ''],
  ['\\ ( " -', ''],
])('finds for %s: %s', (search, expected) => expect(found(search)).toBe(expected));

const others: typeof lines = {
  timeout: ['upstream timeout in run(job)', { status: '503', detected_level: 'warn', tags: '["alpha","a b"]' }],
  probe: ['probe timeout status=200 took=0.25', { detected_level: 'info' }],
  refused: [
    '{"msg":"refused","status":"500","tags":["x]", "beta"],"items":[{"n":1},{"n":22}]}',
    { detected_level: 'error' },
  ],
  colors: ['\x1b[33mWARN\x1b[39m card \x1b[1mdeclined\x1b[0m \x1b[36mcode\x1b[0m=51 IOException List<String>'],
  docker: [String.raw`{"log":"card \u001b[1mdeclined\u001b[0m"}`],
};

it.each([
  ['(timeout OR refused) -probe', 'timeout refused'],
  ['(upstream timeout) OR (card IOException)', 'timeout colors'],
  ['((probe || refused) && status>=500)', 'refused'],
  ['NOT(timeout OR card)', 'refused'],
  ['("upstream timeout" OR run(job))', 'timeout'],
  ['run(job)', 'timeout'],
  ['(job', 'timeout'],
  ['status:>=500', 'timeout refused'],
  ['status > 500', 'timeout'],
  ['status:[200 TO 500]', 'probe refused'],
  ['took<0.3 OR code>50', 'probe colors'],
  ['status!=200 timeout', 'timeout'],
  ['status != 200 status = 503', 'timeout'],
  ['status:(200 OR 503)', 'timeout probe'],
  ['*Exception', 'colors'],
  ['up*out', 'timeout'],
  ['"up*out"', ''],
  ['List<String>', 'colors'],
  ['level:WARNING', 'timeout'],
  ['level>=warn', 'timeout refused'],
  ['tags:alpha OR tags:beta', 'timeout refused'],
  ['tags:"a b"', 'timeout'],
  ['tags:alp', ''],
  ['items.n:22', 'refused'],
  ['"card declined"', 'colors docker'],
  ['"declined code=51"', 'colors'],
  ['code:51', 'colors'],
  ['-(probe timeout) -card', 'timeout refused'],
  ['probe OR -status:*', 'probe colors docker'],
  ['card -"warn card"', 'docker'],
])('finds with operators for %s: %s', (search, expected) => {
  expect(found(search, others)).toBe(expected);
});

it('excludes with != only the lines in which this field has this value', () => {
  const among: typeof lines = {
    same: ['status=200'],
    other: ['status=502 upstream_status=200'],
    longer: ['status=2001'],
  };
  expect(found('status!=200', among)).toBe('other longer');
});

it.each([
  ['user.id:7', '{"user":{"id":7}}', '{"user":{"id":1},"order":{"id":7},"user_id":7}'],
  ['status>=500', 'WARN slow {"status":503}', '{"status":200,"upstream":{"status":503}}'],
  ['status:500', '{"status":500,"cut":"of', '{"msg":"got status=500 status:500"}'],
  ['state:ready', 'state=READY', '{"state":"not ready"}'],
  ['message=Synced', 'message=Synced', 'message="Not synced"'],
  ['request.id = 7', '{"request.id":7}', '{"request":{"a":{"id":7}}}'],
  [exactTerm('line/host', 'a'), '{"line/host":"a"}', '{"host":"a"}'],
  ['error:*', '{"error":"null"}', '{"error":null}'],
  ['id:7', 'Order{id=7, total=3}', 'Order{paid=7}'],
  ['key:open', 'key="open"', 'monkey="open"'],
  ['state:""', 'state= a=b', 'state=a'],
  ['took>1s size<1KiB', 'took=1m2s size=1kB', 'took=900ms size=1kB'],
  ['user:7 items:3', 'saved (user=7, items=3)', 'msg="user=7 items=3"'],
  ['severity:high', '{"severity":"high"}', 'severity=low'],
  ['größe:1 std::map', 'größe=1 std::map', 'größe=1 std=:map'],
  ['app:api app_extracted:v2', 'app=v2', 'app=api'],
  ['a -( )', 'x', undefined],
  ['app:v2', undefined, 'app=v2'],
  ['service:pay', undefined, 'service=pay'],
  [exactTerm('service', 'pay'), 'service=pay', 'service=Pay'],
  [exactTerm('a b', '*`"\\\n'), JSON.stringify({ 'a b': '*`"\\\n' }), JSON.stringify({ 'a b': 'x`"\\\n' })],
  [exactTerm('a', '1'), 'a=1 a=2', 'a=2 a=1'],
])('compares parsed fields for %s', (search, yes, no) => {
  const labels = { app: 'api', service_name: 'shop' };
  const among: typeof lines = { ...(yes && { yes: [yes, labels] }), ...(no && { no: [no, labels] }) };
  expect(found(search, among)).toBe(yes ? 'yes' : '');
});

it.each([
  ['name:>ann', 'name>ann needs a number'],
  ['a '.repeat(257), 'may have 256 terms'],
])('rejects search %#', (search, problem) => expect(() => found(search)).toThrow(problem));

it.each([
  ['node', 'text label field'],
  ['body:node', 'text field'],
  ['-body:node', 'label sdk'],
  ['body:"a node"', 'text'],
  ['"body":node', 'field'],
  ['process.runtime.name:nodejs', 'sdk'],
])('%s finds the word in: %s', (search, expected) => {
  const sdk = { process_runtime_name: 'nodejs', telemetry_sdk_language: 'nodejs', process_command_args: '["node"]' };
  const among = {
    text: ['a Node left'],
    label: ['ok', { host: 'node-1' }],
    field: ['ok', { body: 'node' }],
    sdk: ['ok', sdk],
  } as const;
  expect(found(search, among)).toBe(expected);
});

it.each([
  ['NOT NULL constraint failed', ['"NOT NULL constraint failed"']],
  ['service:web exit code -1 level:error', ['service:web "exit code -1" level:error']],
  ['req:*', ['(req_method:* OR req_url:*)']],
  ['msg:*node*', ['body:*node*']],
  ['plain words', []],
  ['"NOT NULL"', []],
])('offers other searches for %s', (search, expected) => {
  expect(looserSearches(search, ['request', 'req_method', 'req_url'])).toEqual(expected);
});

it.each([
  ['request failed', { exception_type: 'KeyError', exception_message: "'CHF'" }, "request failed · KeyError: 'CHF'"],
  ['disk is full', { err_type: 'Error', err_message: 'disk is full' }, 'disk is full · Error'],
  ['', { event_name: 'gen_ai.choice' }, 'gen_ai.choice'],
  ['ok', {}, 'ok'],
])('shows %j with %j', (message, labels, expected) => expect(withOutcome(message, labels)).toBe(expected));

it('keeps a search as it was typed, and offers looser ones', () => {
  expect(logQuery('{a="b"}', 'a:b "c d"', [])).toBe('{a="b"}\n| search `a:b "c d"`');
  expect(stricterSearches('a:1 -b:2 -db:5432', (name) => name === 'b')).toEqual(['a:1 -b:2 -"db:5432"']);
  expect(looserSearches('level:warn db:5432')).toEqual(['level:warn "db:5432"', 'level:warn db:*5432*']);
});

it.each([
  ['a b OR c* -d:e n>1', '“a” and (“b” or “c…”) and not (d is “e”) and n > 1', false],
  ['a or b', '“a” and “or” and “b”. For alternatives, write OR in capitals', false],
  ['a "b or c"', '“a” and “b or c”', true],
])('says how it reads %s', (search, text, isPlain) => expect(searchReading(search)).toEqual({ text, isPlain }));

it('accepts any text, except for a comparison without a number', () => {
  const pieces = ['(', ')', ' ', 'OR ', '-', '"', 'a', 'a:', '>', '1', '*', '!=', '\\'];
  let seed = 1;
  const piece = () => {
    seed = (seed * 48_271) % 2_147_483_647;
    return pieces[seed % pieces.length];
  };
  for (let i = 0; i < 200; i++) {
    const search = Array.from({ length: 7 }, piece).join('');
    try {
      expect(parseLogQuery(logQuery('', search, [])).stages).toMatchObject([{ text: search.trim() }]);
    } catch (error) {
      expect(String(error)).toContain('needs a number');
    }
  }
});

it.each([
  ['a:b "c | d"', ['service_name="s"', 'pattern!="}"', 'decolorize', '|> "<_> x"']],
  ['`"\\', []],
  ['', ['a="b"']],
])('finds the search %j in its query', (text, filter) => {
  expect(searchIn(logQuery('', text, filter))).toEqual({ text, filter });
  expect(searchIn(`${logQuery('', text, filter)} | json`)).toBeUndefined();
});

it('marks what is wanted', () => {
  expect(searchedStrings('a -b "c d" OR e:f*')).toEqual(['a', 'c d', 'f']);
});

it.each([
  ['x -ex', ['x -exception_type:'], undefined],
  ['level:W', ['level:warn'], 'detected_level'],
  ['a.b:', ['a.b:warn', 'a.b:"was it"'], 'a_b'],
])('completes %j', (search, options, label) => {
  expect(completionsOf(search, ['exception_type', 'level'], () => ['warn', 'was it'])).toEqual(options);
  expect(completedLabel(search)).toBe(label);
});

it.each([
  [{ trace_id: trace }, `trace_id=${'1'.repeat(32)}`, trace, ''],
  [{ otelTraceID: trace, otelSpanID: span }, '', trace, span],
  [{}, `{"parent_span_id":"${'2'.repeat(16)}","traceId": "${trace}", "span.id":"${span}"}`, trace, span],
  [{}, `INFO TraceID: ${trace.toUpperCase()} SpanID: ${span} [x]`, trace, span],
  [{}, String.raw`{"log":"{\"trace_id\":\"${trace}\"}"}`, trace, ''],
  [{}, `header 00-${trace}-${span}-01`, trace, span],
  [{}, `trace_id=${'0'.repeat(32)} checksum=${trace}`, '', ''],
])('finds the ids of %j %s', (labels, line, traceId, spanId) =>
  expect(idsOf(labels, line)).toEqual({ traceId, spanId }),
);

it('reads the members of JSON with all their digits', () => {
  const fields = jsonFields('{"a":{"n":9007199254740993,"list":["x"]},"log":"hi","none":null}');
  expect(fields).toEqual({ 'a.n': '9007199254740993', 'a.list': '["x"]', log: 'hi' });
  expect([messageKey(fields), jsonFields('{"cut":'), jsonFields('[1]')]).toEqual(['log', {}, {}]);
});

it.each(['<_> was <_>', 'request <_>', '<_> aborted', '<_>request<_>', 'request was', '<_>=<_> <_>'])(
  'finds the same lines for the pattern %s as LogQL',
  (pattern) => {
    const run = compileEntries(parseLogQuery(logQuery('', '', [`|> "${pattern}"`])).stages, 0n);
    for (const [line] of Object.values(lines))
      expect(hasPattern(line, pattern)).toBe(!!run({ timeNs: 0n, line, stream: new Map(), metadata: new Map() }));
  },
);
