import type { Message } from './message.ts';

/** A unary gRPC method whose request and response are JSON messages. */
export function jsonMethod<Request, Response>(path: string, request: Message<Request>, response: Message<Response>) {
  return {
    path,
    requestStream: false,
    responseStream: false,
    requestSerialize: (value: Request) => Buffer.from(request.encode(value)),
    requestDeserialize: (bytes: Buffer) => request.parse(bytes),
    responseSerialize: (value: Response) => Buffer.from(response.encode(value)),
    responseDeserialize: (bytes: Buffer) => response.parse(bytes),
  } as const;
}
