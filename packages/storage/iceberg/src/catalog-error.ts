/** The exceptions of Iceberg's Java library that clients distinguish, with their HTTP status. */
export const catalogErrorStatus = {
  BadRequestException: 400,
  ValidationException: 400,
  NotAuthorizedException: 401,
  ForbiddenException: 403,
  NoSuchNamespaceException: 404,
  NoSuchTableException: 404,
  NoSuchViewException: 404,
  NoSuchEndpointException: 404,
  NoSuchPlanTaskException: 404,
  UnsupportedOperationException: 406,
  AlreadyExistsException: 409,
  NamespaceNotEmptyException: 409,
  /** Another commit was faster. Nothing was changed; load the table and try again. */
  CommitFailedException: 409,
  UnprocessableEntityException: 422,
  InternalServerError: 500,
  /**
   * The table exists, but its metadata file is missing or unreadable. This must not be a 404, because clients would
   * assume that the table was dropped.
   */
  TableDamagedException: 500,
  /** It is unknown whether the commit took effect. Load the table to find out. */
  CommitStateUnknownException: 500,
  ServiceUnavailableException: 503,
} as const;

export type CatalogErrorCode = keyof typeof catalogErrorStatus;

/** The error of a catalog call. `code` is the name of the Java exception, which error bodies contain as `type`. */
export class CatalogError extends Error {
  readonly code: CatalogErrorCode;
  readonly status: number;

  constructor(
    code: CatalogErrorCode,
    message: string,
    options?: { readonly cause?: unknown; readonly status?: number },
  ) {
    // Each query of metrics asks for tables that most tenants lack. A stack would cost more than the rest of that call.
    const { stackTraceLimit } = Error;
    if (code === 'NoSuchTableException') Error.stackTraceLimit = 0;
    super(message, options?.cause === undefined ? undefined : { cause: options.cause });
    Error.stackTraceLimit = stackTraceLimit;
    this.name = 'CatalogError';
    this.code = code;
    this.status = options?.status ?? catalogErrorStatus[code];
  }
}

export function isCatalogError(error: unknown, code?: CatalogErrorCode): error is CatalogError {
  return error instanceof CatalogError && (code === undefined || error.code === code);
}

export const badRequest = (message: string): CatalogError => new CatalogError('BadRequestException', message);
export const invalid = (message: string): CatalogError => new CatalogError('ValidationException', message);
