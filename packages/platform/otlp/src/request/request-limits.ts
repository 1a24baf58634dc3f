// Limits on the number of entries in a request. Decoding costs time for each entry, and an entry can be as small as two
// bytes, so the limit on bytes doesn't limit that time.
import { OtlpDecodeError, WireError } from '../errors.ts';
import type { MessageSpec } from '../json/messages.ts';
import { pathAt } from '../json/path.ts';
import { WireReader } from '../wire/reader.ts';
import { isContainer } from './structure.ts';

/**
 * Entries are the messages in lists: items, attributes, events, links, and the elements of values. A full batch of the
 * Collector, with 8,192 spans of 25 entries each, has about 200,000.
 */
const requestEntriesMax = 3_000_000;
/** The same for one span, log record, data point, resource or scope. Each of them is decoded without a pause. */
const itemEntriesMax = 500_000;

const entryBytesMin = 2;
/** Values that are nested more deeply are stored as bytes, without being decoded. */
const depthMax = 200;

/**
 * Refuses a request with too many entries. Parts that are too small to exceed a limit aren't read, so usual requests
 * cost nothing. @throws OtlpDecodeError
 */
export function checkEntries(request: MessageSpec, bytes: Uint8Array): void {
  if (bytes.length <= itemEntriesMax * entryBytesMin) return;
  const wire = new WireReader(bytes);
  let entries = 0;
  // Counting ends as soon as the rest of the request is too small to exceed its limit.
  const countsAll = (): boolean => entries + (bytes.length - wire.pos) / entryBytesMin > requestEntriesMax;

  /** @param allowed the value of `entries` beyond which the current item is too large */
  function count(spec: MessageSpec, end: number, depth: number, allowed: number): void {
    const hasItems = allowed === Number.POSITIVE_INFINITY;
    while (wire.pos < end) {
      const tag = wire.tag(end);
      const field = (tag & 7) === 2 ? spec.byNumber.get(tag >>> 3) : undefined;
      if (field === undefined || typeof field.type === 'string') {
        wire.skip(tag, end);
        continue;
      }
      const length = wire.length(end);
      const next = wire.pos + length;
      if (field.repeated && (++entries > allowed || entries > requestEntriesMax)) throw tooMany(allowed);
      if (hasItems && isContainer(field.type)) count(field.type, next, depth + 1, allowed);
      else if (depth < depthMax && (!hasItems || countsAll() || length > itemEntriesMax * entryBytesMin))
        count(field.type, next, depth + 1, hasItems ? entries + itemEntriesMax : allowed);
      wire.pos = next;
    }
  }

  function tooMany(allowed: number): OtlpDecodeError {
    const message =
      entries > allowed
        ? `${pathAt(request, bytes, wire.pos - 1).slice(0, 200)}: more than ${itemEntriesMax} attributes, events, links and array elements, the limit for one span, log record, data point, resource or scope; send fewer`
        : `the request has more than ${requestEntriesMax} items, attributes, events, links and array elements, which is the limit; send smaller requests`;
    return new OtlpDecodeError(message, 'TOO_LARGE');
  }

  try {
    count(request, bytes.length, 0, Number.POSITIVE_INFINITY);
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
    const path = pathAt(request, bytes, error.offset) || 'the request';
    throw new OtlpDecodeError(`${path}: ${error.message} (byte ${error.offset})`, error.code);
  }
}
