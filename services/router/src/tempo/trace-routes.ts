import { TraceByIDResponse } from '@signaldb/proto/tempopb/tempo';
import { requireComplete } from '@signaldb/protocol';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { one } from '../http/params.ts';
import { callerOf, queryOf, workOf } from '../http/request.ts';
import { sendText } from '../http/responses.ts';
import { permit } from '../http/route-access.ts';
import { QueryCall, type QueryRouteOptions } from '../query-call.ts';
import { timeRange, traceId } from './params.ts';
import { sendJson, sendProtobuf, tempoText, wantsProtobuf, wantsTempoJson } from './responses.ts';
import {
  fieldParts,
  findTrace,
  missingOf,
  otlpJson,
  tempoJson,
  tooLarge,
  traceBytes,
  traceJson,
} from './trace-by-id.ts';
import { type EncodedTrace, encodeTrace } from './trace-spans.ts';

function* jsonOf(request: FastifyRequest, before: string, trace: EncodedTrace, after: string): Generator<string> {
  yield before;
  yield* wantsTempoJson(request) ? traceJson(trace, tempoJson, tempoText) : traceJson(trace, otlpJson, JSON.stringify);
  yield after;
}

/** Traces by id. */
export function addTraces(app: FastifyInstance, options: QueryRouteOptions): void {
  async function find(request: FastifyRequest, reply: FastifyReply) {
    const call = new QueryCall(options, callerOf(reply));
    const spanId = one(queryOf(request), 'spanId')?.toLowerCase().padStart(16, '0');
    const wanted = { traceId: traceId((request.params as { id: string }).id), ...timeRange(queryOf(request)) };
    const { task } = workOf(reply);
    const { spans, outcome } = await findTrace(call, task, wanted, spanId);
    return task.run(encodeTrace(spans), (trace) => ({ call, trace, outcome }));
  }
  const advice = 'raise the setting, or use /api/v2/traces, which returns the first spans';

  app.get('/api/traces/:id', permit('reader', 'filtered'), async (request, reply) => {
    const { call, trace, outcome } = await find(request, reply);
    if (outcome.isCut) return sendText(reply, 422, `${tooLarge(call)}; ${advice}`);
    // This version has no way to mark "not found" as uncertain.
    if (trace.length === 0) requireComplete(outcome);
    call.checkComplete(outcome);
    if (trace.length === 0) return reply.code(404).send();
    if (wantsProtobuf(request)) return sendProtobuf(reply, traceBytes(trace));
    return sendJson(reply, jsonOf(request, '{"batches":', trace, '}'));
  });

  app.get('/api/v2/traces/:id', permit('reader', 'filtered'), async (request, reply) => {
    const { call, trace, outcome } = await find(request, reply);
    // An answer with spans is marked PARTIAL below. One without any would be shown as "not found".
    if (trace.length === 0) call.checkComplete(outcome);
    const { inspectedBytes } = outcome.metrics;
    const message = missingOf(call, outcome);
    const partial = outcome.isCut || outcome.status === 'PARTIAL';
    if (wantsProtobuf(request)) {
      const metrics = { inspectedBytes: BigInt(inspectedBytes) };
      const rest = TraceByIDResponse.encode({ trace: undefined, metrics, status: partial ? 1 : 0, message });
      return sendProtobuf(reply, [...fieldParts(1, traceBytes(trace)), rest.finish()]);
    }
    const others = {
      metrics: inspectedBytes > 0 ? { inspectedBytes: String(inspectedBytes) } : {},
      ...(partial && { status: 'PARTIAL', message }),
    };
    if (trace.length === 0) return reply.send({ trace: {}, ...others });
    const after = `},${JSON.stringify(others).slice(1)}`;
    return sendJson(reply, jsonOf(request, '{"trace":{"resourceSpans":', trace, after));
  });
}
