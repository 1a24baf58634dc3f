// The levels of an export request: containers (resources, scopes, metrics) hold items, and each item becomes a row.
import { type FieldSpec, type MessageSpec, requests } from '../json/messages.ts';

/** Whether a message is a span, a log record or a data point. */
const isItem = ({ name }: MessageSpec): boolean =>
  name === 'Span' || name === 'LogRecord' || name.endsWith('DataPoint');

const containers = new Set<MessageSpec>();

function findContainers(spec: MessageSpec): void {
  for (const { type } of spec.byNumber.values()) {
    if (typeof type === 'string' || type.name === 'KeyValue') continue;
    if (!isItem(type)) findContainers(type);
    if (isItem(type) || containers.has(type)) containers.add(spec);
  }
}
Object.values(requests).forEach(findContainers);

/** Whether a message holds items, directly or in other containers. */
export const isContainer = (spec: MessageSpec): boolean => containers.has(spec);

/** Whether a field holds items, directly or in containers. */
export const holdsItems = ({ type }: FieldSpec): boolean =>
  typeof type !== 'string' && (isItem(type) || isContainer(type));

/** The names and requests of all signals but one. */
export const otherSignals = (own: MessageSpec): [name: string, request: MessageSpec][] =>
  Object.entries(requests).filter(([, request]) => request !== own);
