import type { EventTypes } from '@signaldb/component';
import type { Delivery, DeliveryAck } from '@signaldb/proto/flowctl/component';

/** The connection to one instance of a component, in whichever protocol it speaks. Calls reject with a `ClientError`. */
export interface Link {
  readonly address: string;
  readonly inputs: EventTypes;
  readonly outputs: EventTypes;
  /** Whether it speaks the protocol of flowctl's Go SDK, which has no acknowledgements. */
  readonly isSdk: boolean;
  /** Rejects unless the instance answers. */
  probe(signal: AbortSignal): Promise<unknown>;
  deliver(delivery: Delivery, signal: AbortSignal): Promise<DeliveryAck>;
  /** Gives a component without acknowledgements time for the last events. Rejects if it hasn't taken them. */
  finish?(): Promise<void>;
  /** Cancels the running calls. */
  close(): void;
}
