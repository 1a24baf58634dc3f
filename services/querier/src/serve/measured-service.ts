import type { ArrowMeter } from '@signaldb/cluster';
import { decodingMsOf, type FlightService, whenEncoded } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';

/** Measures the batches of all answers. */
export function measuredService(service: Partial<FlightService>, arrow: ArrowMeter): Partial<FlightService> {
  return {
    ...service,
    doGet(ticket, context) {
      const messages = service.doGet!(ticket, context);
      return (async function* () {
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
      })();
    },
  };
}
