/** An answer with an error. */
export class HttpError extends Error {
  readonly httpStatus: number;
  readonly grpcStatus: number;
  readonly headers: Readonly<Record<string, string>>;

  constructor(httpStatus: number, grpcStatus: number, message: string, headers: Record<string, string> = {}) {
    super(message);
    this.httpStatus = httpStatus;
    this.grpcStatus = grpcStatus;
    this.headers = headers;
  }
}
