/** Lets `await using` close a resource at the end of a block. */
export const disposable = <T extends { close(): unknown }>(resource: T): T & AsyncDisposable =>
  Object.assign(resource, { [Symbol.asyncDispose]: async () => void (await resource.close()) });
