/** The bytes aren't an Avro object container file, or the file can't be read. */
export class AvroError extends Error {
  override readonly name = 'AvroError';
}
