import { expect, test } from '@jest/globals';
import { slackBody } from './slack.ts';

function shown(labels: Record<string, string>, annotations: Record<string, string>, readsMarkdown = false) {
  const body = slackBody(
    { name: 'A', status: 'firing', count: 1 },
    [{ labels, annotations, generatorURL: '' }],
    readsMarkdown,
  );
  return (body as { attachments: [{ title: string; text: string }] }).attachments[0];
}

test('no long value removes the runbook, or another label or annotation', () => {
  const long = '😀'.repeat(3000);
  const runbook = `https://example.org/${'a'.repeat(600)}`;
  const { text } = shown(
    { line: long, pod: 'cart' },
    { description: long, stack: long, hint: 'restart', runbook_url: runbook },
  );
  for (const part of ['pod: cart', 'hint: restart', runbook]) expect(text).toContain(part);
  expect([text.length < 3500, text.isWellFormed()]).toEqual([true, true]);
});

test.each([
  ['@channel', '@\u200bchannel'],
  ['![a](b)', '!\\[a\\]\u200b(b)'],
  ['# `a` *b* __c__ d_e \\', '\\# \\`a\\` \\*b\\* \\_\\_c\\_\\_ d_e \\\\'],
  ['https://example.org/_a#b', 'https://example.org/_a#b'],
])('%s stays text for a server that reads Markdown', (value, sent) => {
  const { title, text } = shown({ a: value }, { summary: value }, true);
  expect([text, shown({ a: value }, {}).text]).toEqual([`a: ${sent}`, `a: ${value}`]);
  expect(title).not.toMatch(/@c|\]\(/);
});
