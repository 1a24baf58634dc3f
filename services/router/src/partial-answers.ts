import { allowPartialHeader } from '@signaldb/protocol';

/** Whether the caller accepts an incomplete answer. */
export function allowsPartial(header: (name: string) => string | undefined): boolean {
  return header(allowPartialHeader) === 'true';
}
