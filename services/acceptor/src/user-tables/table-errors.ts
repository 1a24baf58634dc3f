import { GrpcError, Status } from '@signaldb/grpc';
import { type CatalogError, isCatalogError, SchemaError } from '@signaldb/iceberg';

/** An error for an invalid request about a table. */
export const invalid = (message: string): GrpcError => new GrpcError(Status.INVALID_ARGUMENT, message);

/** Runs a conversion of a client's input. Any error of it becomes INVALID_ARGUMENT. */
export function orInvalid<T>(convert: () => T): T {
  try {
    return convert();
  } catch (error) {
    throw invalid((error as Error).message);
  }
}

const statusOf: Partial<Record<CatalogError['code'], number>> = {
  AlreadyExistsException: Status.ALREADY_EXISTS,
  NoSuchTableException: Status.NOT_FOUND,
  NoSuchViewException: Status.NOT_FOUND,
  NoSuchNamespaceException: Status.NOT_FOUND,
  BadRequestException: Status.INVALID_ARGUMENT,
  ValidationException: Status.INVALID_ARGUMENT,
  UnprocessableEntityException: Status.INVALID_ARGUMENT,
  CommitFailedException: Status.ABORTED,
  TableDamagedException: Status.DATA_LOSS,
};

/** Runs a call to the catalog, or a change of a schema, and converts its errors to gRPC errors. */
export async function orGrpcError<T>(call: () => Promise<T>): Promise<T> {
  try {
    return await call();
  } catch (error) {
    if (error instanceof SchemaError)
      throw new GrpcError(error.code === 'UNKNOWN_COLUMN' ? Status.NOT_FOUND : Status.INVALID_ARGUMENT, error.message);
    if (!isCatalogError(error)) throw error;
    throw new GrpcError(statusOf[error.code] ?? Status.UNAVAILABLE, error.message, undefined, { cause: error });
  }
}
