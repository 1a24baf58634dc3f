/** Makes a Parquet, Avro or metadata file, read as Latin-1, look like one of an earlier release, so a test can edit it. */
export const withoutChecksums = (file: string): string =>
  file.replaceAll('SDBCRC01', '--------').replace(/\n[ \t]{32}\n$/, '');
