import { expect, test } from '@jest/globals';
import { parseLogQuery } from '../parse/parse.ts';
import { compileEntries } from '../pipeline/entries.ts';
import { plainEntry } from '../testing/plain-logs.ts';

const entry = plainEntry('90 {s="Hello World", n="42", u="héllo", j=`[1,2.5,"x",null]`} {} line');
const run = (template: string) =>
  compileEntries(parseLogQuery(`{a="x"} | line_format ${JSON.stringify(template)}`).stages, 0n)(entry)!;

test.each([
  ['{{.n}}|{{.absent}}| {{- $.n -}} {{/* c */}}', '42||42'],
  ["{{1e6}} {{1.0}} {{0x1F}} {{017}} {{'a'}} {{true}}", '1e+06 1 31 15 97 true'],
  ['{{if .x}}a{{else if eq .n "1" "42"}}b{{end}} {{with $v := .n}}{{.}}{{$v = 1}}{{$v}}{{end}}', 'b 421'],
  ['{{or .x .n}}|{{and .x (div 1 0)}}|{{not .n}}|{{lt .n "5"}}|{{ge (add 1 2) 3}}', '42||false|true|true'],
  ['{{range $i, $e := fromJson .j}}{{if eq $i 1}}{{continue}}{{end}}{{$e}};{{end}}', '1;x;<no value>;'],
  ['{{range $k, $v := .}}{{$k}}{{end}} {{range 9}}{{if eq . 2}}{{break}}{{end}}{{.}}{{end}}', 'jnsu 01'],
  [
    '{{fromJson `{"b":{"c":[1]},"a":null}`}} {{(fromJson `{"b":2}`).b}} {{fromJson "x"}}',
    'map[a:<nil> b:map[c:[1]]] 2 <no value>',
  ],
  ['{{define "x"}}[{{.}}]{{end}}{{template "x" .n}}', '[42]'],
  [
    '{{len .u}} {{index . "n"}} {{slice .s 1 3}} {{print 1 2 "a"}} {{html "<&"}} {{js "\'<"}}',
    "6 42 el 1 2a &lt;&amp; \\'\\u003C",
  ],
  [
    '{{printf "%-4s|%.2s|%q|%05d|%#x|%.0f|%8.3f|%g|%d|%s" .n .u .u -42 255 2.5 3.14159 1e-7 .n}}',
    '42  |hé|"héllo"|-0042|0xff|2|   3.142|1e-07|%!d(string=42)|%!s(MISSING)',
  ],
  [
    '{{alignLeft 3 .u}}|{{alignRight 6 .u}}|{{trunc -5 .s}}|{{substr 0 3 .u}}|{{nindent 1 "a\\nb"}}',
    'hél| héllo|World|hé|\n a\n b',
  ],
  [
    '{{upper "ßé"}} {{title "a-b c_d"}} {{trimAll "$" "$5$"}} {{Replace .s "l" "L" 2}} {{.x | default "-"}}',
    'ßÉ A-B C_d 5 HeLLo World -',
  ],
  ['{{b64enc "hi"}} {{b64dec "aGk"}} {{urlencode "a b/é"}} {{urldecode "a+%C3%A9"}}', 'aGk= hi a+b%2F%C3%A9 a é'],
  [
    '{{count "a*" "baab"}} {{regexReplaceAll "(l+)" .s "<$1|$1x>"}} {{regexReplaceAllLiteral "l+" .s "$1"}}',
    '3 He<ll|>o Wor<l|>d He$1o Wor$1d',
  ],
  ['{{add .n "3.75" "x"}} {{div -7 2}} {{mod -7 3}} {{mul 9223372036854775807 2}} {{max 1 .n}}', '45 -3 -1 -2 42'],
  [
    '{{addf 0.1 0.2}} {{divf 2 3}} {{round 123.555555 3}} {{round -2.5 0}} {{bytes "2KiB"}} {{duration "1m30s"}}',
    '0.3 0.6666666666666667 123.556 -3 2048 90',
  ],
  [
    '{{__line__}} {{__timestamp__}} {{__timestamp__ | unixEpochMillis}} {{(__timestamp__.Add 1500000000).Format "4:05.999"}}',
    'line 1970-01-01 00:01:30 +0000 UTC 90000 1:31.5',
  ],
  ['{{unixToTime "1679577215123" | date "Mon Jan _2 3:04PM 06 Z07:00 .000"}}', 'Thu Mar 23 1:13PM 23 Z .123'],
  [
    '{{toDate "02/Jan/2006:15:04:05 -0700" "10/Jun/2021:09:14:29 +0200"}}|{{toDate "2006-01-02" "2021-02-30"}}',
    '2021-06-10 09:14:29 +0200 +0200|0001-01-01 00:00:00 +0000 UTC',
  ],
  ['{{toDateInZone "2006-01-02" "America/New_York" "2021-11-02"}}', '2021-11-02 00:00:00 -0400 EDT'],
])('%s', (template, text) => {
  expect(run(template).line).toBe(text);
});

test.each([
  ['{{div .n 0}}', '1:2: executing "line" at <div .n 0>: error calling div: runtime error: integer divide by zero'],
  ['{{gt .n 5}}', 'incompatible types for comparison'],
  ['{{trunc .n .s}}', 'at <.n>: wrong type for value; expected int; got string'],
  ['{{upper}}', 'wrong number of args for upper: want 1 got 0'],
  ['{{.s.x}}', "can't evaluate field x in type string"],
  ['{{range .s}}{{end}}', "range can't iterate over Hello World"],
  ['{{substr 5 2 .s}}', 'slice bounds out of range [5:2]'],
  ['{{count "(" .s}}', 'error parsing regexp'],
])('%s fails, and the line stays', (template, details) => {
  const { line, parsed } = run(template);
  expect([line, ...parsed.values()]).toEqual(['line', 'TemplateFormatErr', expect.stringContaining(details)]);
});

test.each([
  '{{repeat 2000000000 .s}}',
  '{{range 1000000000000}}{{end}}',
  '{{range 999}}{{range 999}}{{range 999}}{{end}}{{end}}{{end}}',
  '{{$x := .s}}{{range 99}}{{$x = print $x $x}}{{end}}',
  '{{define "x"}}{{template "x"}}{{end}}{{template "x"}}',
  '{{printf "%999999999d" 1}}',
  '{{replace "" (repeat 9999 "a") (repeat 9999 "b")}}',
  '{{regexReplaceAll "(.*)" (repeat 9999 "a") (repeat 9999 "$1")}}',
  '{{indent 99999 (repeat 9999 "\\n")}}',
])('%s exceeds the limit of work', (template) => {
  expect(() => run(template)).toThrow('the pipeline handles more than');
});
