import { describe, expect, it } from '@jest/globals';
import { textDestination } from './log-text.ts';

function textOf(entry: object): string {
  let text = '';
  const line = { time: '2026-01-01T12:00:01.123Z', level: 'info', name: 'writer', ...entry };
  textDestination({ write: (written) => (text += written) }).write(JSON.stringify(line));
  return text;
}

describe('a log line as text', () => {
  it('has the fields behind the message', () => {
    expect(textOf({ component: 'wal', msg: 'recovered', records: 12 })).toBe(
      '12:00:01.123 INFO  writer wal recovered records=12\n',
    );
  });

  it.each(['\n', '\r', '\u0085', '\u2028', '\u001b[2J'])('stays one line, whatever a client sends: %j', (sent) => {
    const forged = `${sent}12:00:02.000 ERROR writer all is lost`;
    for (const entry of [{ msg: forged }, { component: forged }, { table: forged }, { [forged]: 1 }]) {
      const text = textOf(entry);
      expect(text.slice(0, -1)).not.toContain(sent[0]);
      expect(text.endsWith('\n')).toBe(true);
    }
  });

  it('indents the lines of an error', () => {
    expect(textOf({ msg: 'failed', err: { stack: 'Error: a\n\u001b[31mb' } })).toBe(
      '12:00:01.123 INFO  writer failed\n  Error: a\n  \\u001b[31mb\n',
    );
  });
});
