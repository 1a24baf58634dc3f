// The tools for what a service calls: database statements and language models.
import { filteredSource, loadConversation, loadModelCalls, loadStatements, spanTree } from '@signaldb/console/analysis';
import { z } from 'zod';
import { filterInputs, periodsOf, serviceInput } from './cause-tools.ts';
import { cut, rounded } from './results.ts';
import { defineTool, limitInput, rangeInputs } from './tool.ts';
import type { ToolCall } from './tool-call.ts';

/** A longer query would take the room of other statements. */
const traceqlCharsMax = 1000;

const statements = defineTool(
  'statements',
  'The database statements of a service with masked literals, by total time or by p95. "traceql" finds the calls of one. A high "callsPerRequest" is a query in a loop; it is the mean of the newest requests that run the statement.',
  {
    service: serviceInput,
    order: z.enum(['time', 'p95']).default('time'),
    limit: limitInput(10, 50),
    ...filterInputs,
    ...rangeInputs,
  },
  async (call, { service, order, limit, environment, namespace }) => {
    const found = await loadStatements(filteredSource(call, { environment, namespace }), service, false, order, limit);
    const listed = found.statements.slice(0, limit);
    return {
      ...{ link: call.link('service', { name: service, environment, namespace }), note: found.message },
      sampledIn: periodsOf(found.sample),
      statements: listed.map(({ text, system, calls, errors, example, ...figures }) => ({
        ...{ statement: cut(text, 600), system: system || undefined, calls, errors },
        ...{ totalMs: rounded(figures.totalSeconds * 1000), callsPerRequest: rounded(figures.callsPerRequest) },
        ...{ p95Ms: rounded(figures.p95Seconds * 1000), ...example },
        traceql: figures.queries.all.length <= traceqlCharsMax ? figures.queries.all : undefined,
      })),
      omitted: { statements: found.omitted + found.statements.length - listed.length },
    };
  },
);

const [conversationsMax, messagesMax] = [2, 8];

/** The last messages of a span. Undefined if it has none. */
async function lastMessages(call: ToolCall, { traceId, spanId }: { traceId: string; spanId: string }) {
  const { trace = {} } = (await call.notableSpans(traceId.padStart(32, '0'), 2, spanId)) ?? {};
  const row = spanTree(trace).rows.find(({ id }) => id === spanId);
  const messages = (row ? await loadConversation(call, row) : []).map(({ role, parts }) => ({
    role: cut(role, 50),
    text: cut(parts.map(({ title, text }) => (title ? `${title}: ${text}` : text)).join('\n'), 400),
  }));
  return messages.length > 0 ? messages.slice(-messagesMax) : undefined;
}

const models = defineTool(
  'models',
  'The calls of a service to language models, by model and operation: tokens, durations, and the last messages of the newest call. "inputPerCallGrew" says that the prompt has at least doubled in the range.',
  { service: serviceInput, ...filterInputs, ...rangeInputs },
  async (call, { service, environment, namespace }) => {
    const found = await loadModelCalls(filteredSource(call, { environment, namespace }), service, false);
    const listed = found.models.map(async ({ model, operation, calls, errors, growth, example, ...figures }, i) => ({
      ...{ model, operation: operation || undefined, calls, errors, p95Ms: rounded(figures.p95Seconds * 1000) },
      ...{ inputTokens: rounded(figures.inputTokens), outputTokens: rounded(figures.outputTokens) },
      inputPerCallGrew: growth && { from: rounded(growth[0]), to: rounded(growth[1]) },
      ...{ ...example, traceql: figures.queries.all },
      lastMessages: example && i < conversationsMax ? await lastMessages(call, example) : undefined,
    }));
    return {
      ...{ link: call.link('service', { name: service, environment, namespace }), note: found.message },
      ...{ sampledIn: periodsOf(found.sample), models: await Promise.all(listed), omitted: { models: found.omitted } },
    };
  },
);

export const callTools = [statements, models];
