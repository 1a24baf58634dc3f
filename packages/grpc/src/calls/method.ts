import type { GrpcError } from '../wire/grpc-error.ts';
import type { Metadata } from '../wire/metadata.ts';
import type { Interceptor } from './server-call.ts';
import type { AnyMethod, ServiceDefinition } from './service-definition.ts';

/** A handler of any kind. The method's definition says which kind it is. */
export type AnyHandler = (request: unknown, call: unknown) => unknown;

export interface ServiceOptions {
  /** Called before each call of this service, after the server's own interceptors. */
  readonly interceptors?: readonly Interceptor[];
  /**
   * Additional metadata for the status of a failed call. It replaces the error's own metadata if both have the same
   * key.
   */
  readonly errorMetadata?: (error: GrpcError) => Metadata;
}

/** A method with its handler. */
export interface BoundMethod extends ServiceOptions {
  readonly definition: AnyMethod;
  readonly handler: AnyHandler;
  readonly interceptors: readonly Interceptor[];
}

/** The methods of all services, by path. */
export class MethodTable {
  readonly #methods = new Map<string, BoundMethod>();
  readonly #services = new Set<string>();
  readonly #interceptors: readonly Interceptor[];

  /** @param interceptors called before the calls of all services */
  constructor(interceptors: readonly Interceptor[] = []) {
    this.#interceptors = interceptors;
  }

  /** Adds a service. Throws if a path is invalid or already has a handler. */
  add(definition: ServiceDefinition, implementation: object, options: ServiceOptions = {}): void {
    const interceptors = [...this.#interceptors, ...(options.interceptors ?? [])];
    const bound = Object.entries(definition).flatMap(([name, method]) => {
      const handler = this.#bind(method.path, (implementation as Record<string, unknown>)[name], implementation);
      return handler ? [{ ...options, interceptors, definition: method, handler }] : [];
    });
    for (const { path } of Object.values(definition)) this.#services.add(serviceOf(path));
    for (const method of bound) this.#methods.set(method.definition.path, method);
  }

  #bind(path: string, handler: unknown, implementation: object): AnyHandler | undefined {
    if (!/^\/[^/]+\/[^/]+$/.test(path)) throw new TypeError(`"${path}" isn't a method's path: /package.Service/Method`);
    if (this.#methods.has(path)) throw new Error(`${path} already has a handler`);
    if (handler === undefined) return undefined;
    if (typeof handler !== 'function') throw new TypeError(`The implementation of ${path} isn't a function`);
    return handler.bind(implementation) as AnyHandler;
  }

  get(path: string): BoundMethod | undefined {
    return this.#methods.get(path);
  }

  /** The names of all services. */
  get services(): string[] {
    return [...this.#services];
  }

  /** Explains why a path has no handler. */
  missing(path: string): string {
    const service = serviceOf(path);
    return this.#services.has(service) ? `Method ${path} isn't served` : `Service ${service} isn't served`;
  }
}

function serviceOf(path: string): string {
  return path.slice(1, path.lastIndexOf('/'));
}
