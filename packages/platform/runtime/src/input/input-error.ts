/** A fault in a file or value that somebody typed. The message gives the cause. It never quotes a value, which may be a secret. */
export class InputError extends Error {
  override readonly name = 'InputError';
  /** Counted from 1. Undefined if the fault concerns the whole file. */
  readonly line: number | undefined;

  constructor(message: string, line?: number) {
    super(message);
    this.line = line;
  }

  /** The message with its place: `auth.yaml:3: cause`, or `auth.yaml cause`. */
  in(file: string): string {
    return this.line === undefined ? `${file} ${this.message}` : `${file}:${this.line}: ${this.message}`;
  }
}
