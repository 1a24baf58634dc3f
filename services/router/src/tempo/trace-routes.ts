import { requireComplete } from '@signaldb/protocol';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { callerOf, queryOf } from '../http/request.ts';
import { sendText } from '../http/responses.ts';
import { permit } from '../http/route-access.ts';
import { QueryCall, type QueryRouteOptions } from '../query-call.ts';
import { timeRange, traceId } from './params.ts';
import { protobufType, sendTempoJson, wantsProtobuf, wantsTempoJson } from './responses.ts';
import { tempoTraceJson, traceBytes, traceJson, traceResponse } from './trace-by-id.ts';

/** Traces by id. */
export function addTraces(app: FastifyInstance, options: QueryRouteOptions): void {
  const bytesMax = options.config.traceBytesMax;
  /** If the spans of a tenant exceed `bytesMax`, the outcome says that the trace is cut. */
  async function find(request: FastifyRequest, reply: FastifyReply) {
    const call = new QueryCall(options, callerOf(reply));
    const wanted = {
      traceId: traceId((request.params as { id: string }).id),
      ...timeRange(queryOf(request)),
      bytesMax,
    };
    return { call, found: await call.runForEach((tenant) => ({ kind: 'trace', tenant, ...wanted })) };
  }
  const tooLarge = `the trace is larger than ${bytesMax} bytes (setting router.traceBytesMax)`;
  const advice = 'raise the setting, or use /api/v2/traces, which returns the first spans';

  app.get('/api/traces/:id', permit('reader', 'filtered'), async (request, reply) => {
    const { call, found } = await find(request, reply);
    if (found.outcome.isCut) return sendText(reply, 422, `${tooLarge}; ${advice}`);
    // This version has no way to mark "not found" as uncertain.
    if (found.batches.length === 0) requireComplete(found.outcome);
    call.checkComplete(found.outcome);
    if (found.batches.length === 0) return reply.code(404).send();
    if (wantsProtobuf(request)) return reply.type(protobufType).send(Buffer.from(traceBytes(found)));
    if (wantsTempoJson(request)) return sendTempoJson(reply, { batches: tempoTraceJson(found).resourceSpans });
    return reply.send({ batches: traceJson(found).resourceSpans });
  });

  app.get('/api/v2/traces/:id', permit('reader', 'filtered'), async (request, reply) => {
    const { call, found } = await find(request, reply);
    // An answer with spans is marked PARTIAL below. One without any would be shown as "not found".
    if (found.batches.length === 0) call.checkComplete(found.outcome);
    const { isCut, reasons, status } = found.outcome;
    const { inspectedBytes } = found.outcome.metrics;
    const message = [...(isCut ? [`${tooLarge}; only its first spans are returned`] : []), ...reasons].join('; ');
    const partial = isCut || status === 'PARTIAL';
    if (wantsProtobuf(request)) {
      const body = traceResponse(found, {
        metrics: { inspectedBytes: BigInt(inspectedBytes) },
        status: partial ? 1 : 0,
        message,
      });
      return reply.type(protobufType).send(Buffer.from(body));
    }
    const others = {
      metrics: inspectedBytes > 0 ? { inspectedBytes: String(inspectedBytes) } : {},
      ...(partial && { status: 'PARTIAL', message }),
    };
    if (found.batches.length === 0) return reply.send({ trace: {}, ...others });
    if (wantsTempoJson(request)) return sendTempoJson(reply, { trace: tempoTraceJson(found), ...others });
    return reply.send({ trace: traceJson(found), ...others });
  });
}
