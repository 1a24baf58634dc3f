import { expect, test } from '@jest/globals';
import { levelKeyRanks } from './level.ts';
import { levelOfLine } from './line-level.ts';

test.each([
  ['{"msg":"an error","level":"INFO"}', 'info'],
  [' { "log" : { "severity" : "Warning" } }', 'warn'],
  ['{"msg":"\\"level\\":\\"x\\"","lvl":"dbg"}', 'debug'],
  ['{"a":{"b":{"level":"trc"}}}', 'unknown'],
  ['{"level":30,"msg":"no error"}', 'info'],
  ['{"level": 50}', 'error'],
  ['{"level":300,"msg":"done"}', 'unknown'],
  ['tank level=50', 'unknown'],
  ['\x1b[31mERROR\x1b[0m failed', 'error'],
  ['10:00 \x1b[1;33m WARN\x1b[m slow', 'warn'],
  ['\x1b[2m10:00\x1b[0;39m \x1b[32mINF\x1b[0m no error', 'info'],
  ['\x1b[31mERRO\x1b[0m[0000] failed', 'error'],
  ['[\x1b[34mdebug\x1b[39m]: x', 'debug'],
  ['timeout inf', 'unknown'],
  ['{"level":"\\u001b[33mwarn\\u001b[39m","message":"an error"}', 'warn'],
  ['msg=error level=\x1b[32minfo\x1b[0m', 'info'],
  ['I0102 15:04:05.123456       1 main.go:7] "Synced" err="none found"', 'info'],
  ['W0102 15:04:05.123456 1 main.go:7] slow', 'warn'],
  ['E0102 15:04:05.123456 1 main.go:7] level=info', 'error'],
  ['F20260102 15:04:05.123456 1 main.cc:7] check failed', 'fatal'],
  ['E1234 is a code', 'unknown'],
  ['{"error":null}', 'unknown'],
  ['{"error" : false, "err":"", "debug":true, "info":{"a":1}}', 'unknown'],
  ['{"error":null,"msg":"WARN slow"}', 'warn'],
  ['{"error":"timeout"}', 'error'],
  ['done err=<nil> error="" error= err=nil', 'unknown'],
  ['done err="no route"', 'error'],
  ['{ status: 200, error: null }', 'unknown'],
  ['"GET /logs?level=error HTTP/1.1" 200', 'unknown'],
  ['{"referer":"https://a.example/?from=now&var-levels=error","status":200}', 'unknown'],
  ['state=error', 'error'],
  ['ERROR: null', 'error'],
  ['error: null pointer', 'error'],
  ['msg="error level=fatal" level=info', 'info'],
  ['ts=1 lvl="WRN" msg=x', 'warn'],
  ['2026-01-01 [CRITICAL] no error', 'critical'],
  ['ERROR: failed', 'error'],
  ['GET /debug/vars trace_id=1 errors 200', 'unknown'],
  ['severity=info lEVEL=err', 'error'],
  ['x:error x,warn (debug)', 'debug'],
  ['{"alert":{"severity":"critical"},"level":"info"}', 'info'],
  ['{"customer":{"level":"gold"},"level":"error"}', 'error'],
  ['{"severity":"debug","level":"error"}', 'error'],
  ['{"level":"gold","severity":"SEVERE"}', 'error'],
  ['{"a":{"level":"dbg"},"level":"audit"}', 'unknown'],
  ['{"config":{"level":"debug"},"log":{"level":"error"}}', 'error'],
  ['{"battery":{"level":50}}', 'unknown'],
  ['{"log_level":"debug","severity":"WARN "}', 'warn'],
  ['ERROR cannot set level=debug for x', 'error'],
  ['clicked DEBUG level=info', 'info'],
  ['DEBUG=1 level=warn', 'warn'],
  ['10:00 [config] [http] WARN slow', 'warn'],
  ['10:00 UTC [7] PANIC:  no space', 'fatal'],
  ['2026/01/01 10:00:00 [emerg] 1#1: bind() failed', 'fatal'],
  ['[10:00:00 FTL] stopped', 'fatal'],
  ['panic: runtime error', 'fatal'],
  ['ALERT sent, all fine', 'unknown'],
  ['error: null', 'unknown'],
  ["name='tis level=wrn", 'warn'],
  ['level=', 'unknown'],
  ['{"level":"', 'unknown'],
  ['', 'unknown'],
])('the level of %j is %s', (line, level) => {
  // The bytes around the line must not count.
  const bytes = Buffer.from(`fatal ${line}"fatal" level=fatal`);
  expect(levelOfLine(bytes, 6, 6 + Buffer.byteLength(line))).toBe(level);
});

test.each([...levelKeyRanks.keys()])('%s at the top wins over an earlier nested key', (key) => {
  const bytes = Buffer.from(JSON.stringify({ config: { level: 'debug' }, [key]: 'wrn' }));
  expect(levelOfLine(bytes, 0, bytes.length)).toBe('warn');
});
