import { requireComplete } from '@signaldb/protocol';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { checkComplete, clientGone, type QueryRouteOptions, queryOf, tenants } from '../http/request.ts';
import { protobufType, wantsProtobuf } from './answer-format.ts';
import { timeRange, traceId } from './params.ts';
import { type FoundTrace, findTrace, traceBytes, traceJson, traceResponse } from './trace-by-id.ts';

/** Traces by id. */
export function addTraces(app: FastifyInstance, { config, source }: QueryRouteOptions): void {
  const find = (request: FastifyRequest, reply: FastifyReply): Promise<FoundTrace> =>
    findTrace(source, {
      tenants: tenants(request),
      traceId: traceId((request.params as { id: string }).id),
      range: timeRange(queryOf(request)),
      bytesMax: config.traceBytesMax,
      timeoutMs: config.queryTimeoutMs,
      signal: clientGone(reply),
    });
  const tooLarge = `the trace is larger than ${config.traceBytesMax} bytes (setting router.traceBytesMax)`;
  const advice = 'raise the setting, or use /api/v2/traces, which returns the first spans';

  app.get('/api/traces/:id', async (request, reply) => {
    const found = await find(request, reply);
    if (found.outcome.isCut) return reply.code(422).type('text/plain; charset=utf-8').send(`${tooLarge}; ${advice}`);
    // This version has no way to mark "not found" as uncertain.
    if (found.batches.length === 0) requireComplete(found.outcome);
    checkComplete(request, reply, found.outcome);
    if (found.batches.length === 0) return reply.code(404).send();
    if (wantsProtobuf(request)) return reply.type(protobufType).send(Buffer.from(traceBytes(found)));
    return reply.send({ batches: traceJson(found).resourceSpans });
  });

  app.get('/api/v2/traces/:id', async (request, reply) => {
    const found = await find(request, reply);
    // An answer with spans is marked PARTIAL below. One without any would be shown as "not found".
    if (found.batches.length === 0) checkComplete(request, reply, found.outcome);
    const { isCut, reasons, status } = found.outcome;
    const message = [...(isCut ? [`${tooLarge}; only its first spans are returned`] : []), ...reasons].join('; ');
    const partial = isCut || status === 'PARTIAL';
    if (wantsProtobuf(request)) {
      const body = traceResponse(found, {
        metrics: { inspectedBytes: BigInt(found.outcome.metrics.inspectedBytes) },
        status: partial ? 1 : 0,
        message,
      });
      return reply.type(protobufType).send(Buffer.from(body));
    }
    return reply.send({
      trace: found.batches.length > 0 ? traceJson(found) : {},
      metrics:
        found.outcome.metrics.inspectedBytes > 0
          ? { inspectedBytes: String(found.outcome.metrics.inspectedBytes) }
          : {},
      ...(partial && { status: 'PARTIAL', message }),
    });
  });
}
