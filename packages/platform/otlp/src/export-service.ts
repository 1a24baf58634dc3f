import type { MessageSpec } from './json/messages.ts';

/** An OTLP service to which clients export a signal: https://opentelemetry.io/docs/specs/otlp/ */
export interface ExportService {
  readonly httpPath: string;
  readonly grpcPath: string;
  readonly request: MessageSpec;
  /** The field of a partial success that counts rejected items, as named in JSON. */
  readonly rejectedField: string;
}
