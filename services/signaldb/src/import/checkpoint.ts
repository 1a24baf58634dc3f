// How far an import has come. The file only saves time: without it, the import compares everything again.
import { rmSync } from 'node:fs';
import { readIfExists, replaceFileSync, z } from '@signaldb/runtime';

const count = z.number().int();
const schema = z.object({
  version: z.literal(1),
  /** Identifies the source, the target and the flags that select rows. */
  id: z.string(),
  /** The time range. Flags such as `--start 7d` are resolved once. */
  startMs: count,
  endMs: count,
  /** Everything before this time is done. The other fields describe that part. */
  doneMs: count,
  sourceRows: count,
  missingRows: count,
  /** Rows of the imported hours that the retention deletes. */
  expiredRows: count.optional(),
  problemCount: count,
  /** The first few. */
  problems: z.array(z.string()),
});

export type Checkpoint = z.output<typeof schema>;

/** Undefined if there is no file. @throws Error if the file belongs to something else */
export function readCheckpoint(file: string, id: string): Checkpoint | undefined {
  let text: string | undefined;
  try {
    text = readIfExists(file);
  } catch (error) {
    throw unusable(file, error);
  }
  // A power failure can leave an empty file.
  if (!text) return undefined;
  let checkpoint: Checkpoint | undefined;
  try {
    checkpoint = schema.parse(JSON.parse(text));
  } catch {}
  if (checkpoint?.id === id) return checkpoint;
  const what = checkpoint ? 'belongs to an import with other flags' : 'is not the state of an import';
  throw new Error(`${file} ${what}. Name another file with --state-file, or delete it to compare everything again.`);
}

export function writeCheckpoint(file: string, checkpoint: Checkpoint): void {
  try {
    replaceFileSync(file, `${JSON.stringify(checkpoint)}\n`, { isDurable: false });
  } catch (error) {
    throw unusable(file, error);
  }
}

export const removeCheckpoint = (file: string): void => rmSync(file, { force: true });

const unusable = (file: string, error: unknown) =>
  new Error(
    `The state file ${file} can't be used (${(error as NodeJS.ErrnoException).code}). Name another with --state-file.`,
  );
