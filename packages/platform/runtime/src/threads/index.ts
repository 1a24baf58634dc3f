export { Channel, type ErrorCodec, transferable } from './channel.ts';
export { LazyThread, serveThread } from './lazy-thread.ts';
export { lowerThreadPriority } from './priority.ts';
