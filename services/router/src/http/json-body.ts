import type { FastifyRequest } from 'fastify';
import type { z } from 'zod';
import { reject } from './params.ts';

const bodyBytesMax = 16 << 10;

/** Reads a request's body. @throws GrpcError INVALID_ARGUMENT */
export function jsonInBody<T>(
  { body = '' }: FastifyRequest,
  schema: z.ZodType<T>,
  { noun, example }: { readonly noun: string; readonly example: string },
): T {
  if ((body as Buffer).length > bodyBytesMax) reject(`a ${noun} may have at most ${bodyBytesMax} bytes`);
  let json: unknown;
  try {
    json = JSON.parse(String(body));
  } catch {
    reject(`the body must be JSON, such as ${example}`);
  }
  return checkedJson(json, schema, noun);
}

/** @throws GrpcError INVALID_ARGUMENT with the first problem */
export function checkedJson<T>(json: unknown, schema: z.ZodType<T>, noun: string): T {
  const { data, error } = schema.safeParse(json);
  return error ? reject(`invalid ${noun}: ${[...error.issues[0]!.path, error.issues[0]!.message].join(': ')}`) : data;
}
