import { Metadata } from '@signaldb/grpc';
import type { CallOptions } from './client.ts';

/** The headers of a request. Throws a TypeError for those that can't be sent. */
export function requestMetadata({ metadata: values = {} }: CallOptions): Metadata {
  const metadata = new Metadata();
  for (const [key, value] of Object.entries(values)) {
    metadata.set(key, key.toLowerCase().endsWith('-bin') ? Buffer.from(value, 'base64') : value);
  }
  return metadata;
}
