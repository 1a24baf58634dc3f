import { expect, test } from '@jest/globals';
import { levelOfLine } from './line-level.ts';

test.each([
  ['{"msg":"an error","level":"INFO"}', 'info'],
  [' { "log" : { "severity" : "Warning" } }', 'warn'],
  ['{"msg":"\\"level\\":\\"x\\"","lvl":"dbg"}', 'debug'],
  ['{"a":{"b":{"level":"trc"}}}', 'unknown'],
  ['{"level":30,"msg":"done"}', 'unknown'],
  ['msg="error level=fatal" level=info', 'info'],
  ['ts=1 lvl="WRN" msg=x', 'warn'],
  ['2026-01-01 [CRITICAL] no error', 'critical'],
  ['ERROR: failed', 'error'],
  ['GET /debug/vars trace_id=1 errors 200', 'unknown'],
  ['severity=info lEVEL=err', 'error'],
  ['x:error x,warn (debug)', 'debug'],
  ['level=', 'unknown'],
  ['{"level":"', 'unknown'],
  ['', 'unknown'],
])('the level of %j is %s', (line, level) => {
  // The bytes around the line must not count.
  const bytes = Buffer.from(`fatal ${line}"fatal" level=fatal`);
  expect(levelOfLine(bytes, 6, 6 + Buffer.byteLength(line))).toBe(level);
});
