// What the requests for silences and receivers have in common.
import { compileMatchers } from '@signaldb/rules';
import type { FastifyRequest } from 'fastify';
import { z } from 'zod';
import { reject } from '../http/params.ts';

const bodyBytesMax = 16 << 10;

/** A matcher as in Alertmanager's API. */
export const matcherJson = z
  .strictObject({
    name: z.string().min(1),
    value: z.string(),
    isRegex: z.boolean().default(false),
    isEqual: z.boolean().default(true),
  })
  .superRefine((matcher, context) => {
    try {
      compileMatchers([matcher]);
    } catch (error) {
      context.addIssue({ code: 'custom', message: (error as Error).message });
    }
  });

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
  const { data, error } = schema.safeParse(json);
  return error ? reject(`invalid ${noun}: ${[...error.issues[0]!.path, error.issues[0]!.message].join(': ')}`) : data;
}
