// How queriers and writers read the writers' copies of recent objects while the object store fails.
import { defineAction } from '../action.ts';
import { bytesMessage, fields } from '../message.ts';
import { count, text } from '../values.ts';

/** Asks a writer whether it has a copy of an object. If not, there is no result. */
export const findCopy = defineAction({
  type: 'find_copy',
  description: 'returns the size of this writer’s copy of a stored object, if it has one: {"key"}',
  request: fields({ key: text }),
  result: fields({ size: count }),
});

/** Fetches a part of a copy. The results are its bytes, in order. NOT_FOUND: the writer has no such copy. */
export const fetchCopy = defineAction({
  type: 'fetch_copy',
  description: 'returns bytes of this writer’s copy of a stored object: {"key", "offset", "length"}',
  request: fields({ key: text, offset: count, length: count.min(1) }),
  result: bytesMessage,
});

/**
 * Among a writer's copies, this key has no object in the store. Its copy is empty if the writer knows of no rows that
 * are set aside.
 */
export const setAsideNoteKey = '!signaldb/set-aside';
