// Only the errors, for threads and processes that need no server.
export { GrpcError } from './wire/grpc-error.ts';
export { Status } from './wire/status.ts';
