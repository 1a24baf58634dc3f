/** A batch can't be stored in its table. The message names the column. */
export class MisfitError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'MisfitError';
  }
}
