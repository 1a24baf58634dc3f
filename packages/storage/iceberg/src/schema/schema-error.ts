/** A schema isn't supported, or a change would make stored data unreadable. */
export class SchemaError extends Error {
  readonly code: 'UNSUPPORTED_TYPE' | 'INCOMPATIBLE_CHANGE' | 'DUPLICATE_NAME' | 'UNKNOWN_COLUMN';

  constructor(code: SchemaError['code'], message: string) {
    super(message);
    this.name = 'SchemaError';
    this.code = code;
  }
}
