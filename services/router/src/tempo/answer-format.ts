import type { FastifyReply, FastifyRequest } from 'fastify';

export const protobufType = 'application/protobuf';

/** Whether the client asks for protobuf instead of JSON. */
export const wantsProtobuf = (request: FastifyRequest): boolean =>
  (request.headers.accept ?? '').includes(protobufType);

/** A message of Tempo's API. */
export interface AnswerMessage<T> {
  fromJSON(json: unknown): T;
  encode(message: T): { finish(): Uint8Array };
}

/** Sends an answer that is given in protobuf's JSON, in the format that the client asks for. */
export function sendAnswer<T>(reply: FastifyReply, message: AnswerMessage<T>, json: object): FastifyReply {
  if (!wantsProtobuf(reply.request)) return reply.send(json);
  return reply.type(protobufType).send(Buffer.from(message.encode(message.fromJSON(json)).finish()));
}
