import { expect, it } from '@jest/globals';
import { conversationOf, tokensOf } from './conversation.ts';
import type { AnyValue } from './span-tree.ts';

const key = 'gen_ai.input.messages';
const json = '[{"role":"user","parts":[{"type":"text","content":"hi"}]}]';
const text = (stringValue: string) => ({ stringValue });
const list = (...values: AnyValue[]) => ({ arrayValue: { values } });
const map = (members: Record<string, AnyValue>) => ({
  kvlistValue: { values: Object.entries(members).map(([key, value]) => ({ key, value })) },
});
const structured = list(map({ role: text('user'), parts: list(map({ type: text('text'), content: text('hi') })) }));

it.each<[string, Parameters<typeof conversationOf>]>([
  ['structured values', [{ attributes: [{ key, value: structured }] }]],
  ['an event', [{ events: [{ attributes: [{ key, value: text(json) }] }] }]],
  ['a log line', [{}, [{ gen_ai_input_messages: json }]]],
  ['messages without parts', [{ attributes: [{ key, value: text('[{"role":"user","content":"hi"}]') }] }]],
])('reads a conversation from %s', (_, given) =>
  expect(conversationOf(...given)).toEqual([{ role: 'user', isOutput: false, parts: [{ title: '', text: 'hi' }] }]),
);

it.each([
  [json.slice(0, 30), [json.slice(0, 30)]],
  ['[null, 7, {"role": {}, "parts": [null, {"type": "blob", "content": "AAAA"}]}]', ['7', '', '']],
])('shows the malformed messages %s as text', (value, texts) => {
  const messages = conversationOf({ attributes: [{ key, value: text(value) }] });
  expect(messages.flatMap(({ parts }) => parts.map((part) => part.text))).toEqual(texts);
});

it('reads the older names of tokens', () =>
  expect(tokensOf([{ key: 'gen_ai.usage.prompt_tokens', value: text('5') }])).toEqual({
    input: 5,
    output: Number.NaN,
  }));
