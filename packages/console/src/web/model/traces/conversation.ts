// The tokens and the messages of a call to a language model.
// https://opentelemetry.io/docs/specs/semconv/gen-ai/gen-ai-spans/
import type { Labels } from '../series.ts';
import { type AnyValue, type Attributes, type SpanRow, valueText } from './span-tree.ts';

/** The current and the older name of each count. */
export const tokenAttributes = {
  input: ['gen_ai.usage.input_tokens', 'gen_ai.usage.prompt_tokens'],
  output: ['gen_ai.usage.output_tokens', 'gen_ai.usage.completion_tokens'],
} as const;

/** A count is NaN if the span lacks it. Undefined if it lacks both. */
export function tokensOf(attributes: Attributes = []): { input: number; output: number } | undefined {
  const read = (names: readonly string[]) =>
    Number(valueText(attributes.find(({ key }) => names.includes(key))?.value) || Number.NaN);
  const [input, output] = [read(tokenAttributes.input), read(tokenAttributes.output)];
  return Number.isNaN(input) && Number.isNaN(output) ? undefined : { input, output };
}

export interface MessagePart {
  /** Says what the part is, such as `Calls find_order`. Empty for plain text. */
  readonly title: string;
  readonly text: string;
}

export interface Message {
  readonly role: string;
  /** Whether the model has responded with it in this call. */
  readonly isOutput: boolean;
  readonly parts: readonly MessagePart[];
}

/** The attributes with a conversation, in its order. */
export const messageAttributes = ['gen_ai.system_instructions', 'gen_ai.input.messages', 'gen_ai.output.messages'];

function plainValue(value: AnyValue = {}): unknown {
  if (value.arrayValue) return (value.arrayValue.values ?? []).map(plainValue);
  if (!value.kvlistValue) return Object.values(value)[0];
  return Object.fromEntries((value.kvlistValue.values ?? []).map((pair) => [pair.key, plainValue(pair.value)]));
}

/** Undefined for anything but a list, such as JSON that an SDK has truncated. */
function listOf(value: unknown): unknown[] | undefined {
  try {
    const parsed = typeof value === 'string' ? JSON.parse(value) : value;
    return Array.isArray(parsed) ? parsed : undefined;
  } catch {
    return undefined;
  }
}

const membersOf = (value: unknown): Record<string, unknown> =>
  typeof value === 'object' && value !== null ? { ...value } : { content: value };
const textOf = (value: unknown): string =>
  typeof value === 'string' ? value : (JSON.stringify(value ?? undefined, null, 2) ?? '');

/** `tools` has the names of the earlier tool calls by their ids. */
function partOf(part: unknown, tools: Map<unknown, string>): MessagePart {
  const { type = 'text', ...rest } = membersOf(part);
  if (type === 'text') return { title: '', text: textOf(rest.content ?? rest.text) };
  if (type === 'reasoning') return { title: 'Reasoning', text: textOf(rest.content) };
  if (type === 'tool_call') {
    tools.set(rest.id, textOf(rest.name));
    return { title: `Calls ${textOf(rest.name)}`, text: textOf(rest.arguments) };
  }
  if (type === 'tool_call_response')
    return { title: `Result of ${tools.get(rest.id) ?? 'a tool'}`, text: textOf(rest.response ?? rest.result) };
  // A blob is an image or a sound in base64.
  return { title: textOf(type), text: type === 'blob' ? textOf(rest.mime_type) : textOf(rest) };
}

/**
 * The messages of a span, from its attributes, its events, or the fields of its log lines. What isn't a list of messages
 * stays one text.
 */
export function conversationOf(span: SpanRow['span'], lines: readonly Labels[] = []): Message[] {
  const attributes = [span, ...(span.events ?? [])].flatMap((one) => one.attributes ?? []);
  const tools = new Map<unknown, string>();
  return messageAttributes.flatMap((name, i): Message[] => {
    const logged = lines.map((fields) => fields[name.replaceAll('.', '_')]).find(Boolean);
    const value = plainValue(attributes.find(({ key }) => key === name)?.value) ?? logged;
    if (value === undefined) return [];
    const [role, isOutput] = [['system', 'input', 'output'][i]!, i === 2];
    const list = listOf(value);
    const messages =
      list && i > 0 ? list.map(membersOf) : [{ parts: list ?? [textOf(value)] } as Record<string, unknown>];
    return messages.map((message) => ({
      ...{ role: textOf(message.role) || role, isOutput },
      parts: [message.parts ?? message.content ?? []].flat().map((part) => partOf(part, tools)),
    }));
  });
}
