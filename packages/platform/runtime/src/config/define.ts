import { isIP } from 'node:net';
import { z } from 'zod';

export { z };

/** A configuration schema: a strict zod object whose nested objects are sections and whose other fields are settings. */
export type ConfigSchema<S extends z.core.$ZodLooseShape = z.core.$ZodLooseShape> = z.ZodObject<S, z.core.$strict>;

/**
 * Defines a configuration, or one section of it. Every setting is a zod type with `.describe()`, one line that becomes
 * its documentation, and `.default()`, unless the operator must set it. Units come last in names (`flushIntervalMs`).
 * A number with `Bytes`, `Ms` or `Seconds` in its name can be written as `512MiB` or `5s`.
 */
export function defineConfig<S extends z.core.$ZodLooseShape>(shape: S): ConfigSchema<S> {
  return z.strictObject(shape);
}

/**
 * A setting that logs and `describeConfig` never show. Its value can also be read from a file that the environment
 * variable `<NAME>_FILE` names.
 */
export function secret(): z.ZodString {
  return z.string().meta({ secret: true });
}

/** A file or folder. A relative path is resolved against the folder in which the program was called. */
export function path(): z.ZodString {
  return z.string().min(1).meta({ path: true });
}

/** The address on which a section listens. If it isn't set, `loadConfig` uses the common address of all sections. */
export function host(): z.ZodDefault<z.ZodString> {
  return hostName().default('127.0.0.1').meta({ host: true });
}

/** A name or an IP address. */
export function hostName(): z.ZodString {
  return z.string().refine(isHost, hostAdvice);
}

const isHost = (text: string) => isIP(text) !== 0 || /^[a-z0-9_](?:[a-z0-9._-]*[a-z0-9_.])?$/i.test(text);
const hostAdvice = 'expected a name or an address without port and brackets, such as writer-0.example.org or ::1';

/** The host that other services connect to, for a section that has a `host`. */
export function advertisedHost(): z.ZodOptional<z.ZodString> {
  return z
    .string()
    .refine((text) => isHost(text) && !text.includes('%'), hostAdvice)
    .optional()
    .describe('Name or address under which other services reach this one; default: host, or the machine’s name');
}

/** A TCP port to listen on; 0 means any free port. */
export function port(): z.ZodNumber {
  return z.number().int().min(0).max(65535).meta({ port: true });
}
