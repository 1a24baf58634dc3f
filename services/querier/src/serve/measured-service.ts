import type { ArrowMeter } from '@signaldb/cluster';
import type { FlightMessage } from '@signaldb/flight';
import { decodingMsOf, whenEncoded } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import type { QuerierService } from './flight-service.ts';

/** Measures the batches of all answers. */
export const measuredService = (service: QuerierService, arrow: ArrowMeter): QuerierService => ({
  ...service,
  doGet: (ticket, context) => measured(service.doGet(ticket, context), arrow),
});

async function* measured(messages: AsyncIterable<FlightMessage>, arrow: ArrowMeter): AsyncGenerator<FlightMessage> {
  let askedMs = performance.now();
  try {
    for await (const message of messages) {
      const { batch } = message;
      if (batch) {
        const plainBytes = batch.data.byteLength;
        const decodingMs = decodingMsOf(batch);
        arrow.batch(batch, plainBytes);
        arrow.processed(performance.now() - askedMs);
        if (decodingMs !== undefined) arrow.deserialized(decodingMs);
        whenEncoded(batch, ({ durationMs, bytes }) => {
          arrow.serialized(durationMs);
          arrow.compressed({ encodedBytes: bytes, plainBytes });
        });
      }
      yield message;
      if (batch) askedMs = performance.now();
    }
  } catch (error) {
    if (error instanceof GrpcError && error.code === Status.DATA_LOSS) arrow.validationFailed();
    if (error instanceof GrpcError && error.code === Status.INTERNAL) arrow.processingFailed();
    throw error;
  }
}
