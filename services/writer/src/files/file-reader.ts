import { type FileHandle, open } from 'node:fs/promises';
import { type ByteReader, type FileMetaData, ParquetError, readFooter } from '@signaldb/parquet';

/** Reads a file on disk. */
export async function fileReader(handle: FileHandle): Promise<ByteReader> {
  const { size } = await handle.stat();
  return {
    size,
    async read(start, end) {
      const bytes = Buffer.allocUnsafe(end - start);
      for (let done = 0; done < bytes.length; ) {
        const { bytesRead } = await handle.read(bytes, done, bytes.length - done, start + done);
        if (bytesRead === 0) throw new ParquetError('a file is cut short');
        done += bytesRead;
      }
      return bytes;
    },
  };
}

/** The footer of a Parquet file on disk. */
export async function footerOf(path: string): Promise<FileMetaData> {
  const handle = await open(path);
  try {
    return await readFooter(await fileReader(handle));
  } finally {
    await handle.close();
  }
}
