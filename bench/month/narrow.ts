// A month of few services that is really ingested and maintained, in one tenant with roll-ups and in one without.
import { runModel } from '../../tests/system/roll-ups/model.ts';

/** Prints the differences between their responses. Any difference or unused roll-up fails the run. */
export async function compareNarrowMonth(days: number): Promise<void> {
  const beganMs = performance.now();
  const seconds = (): number => Math.round((performance.now() - beganMs) / 1000);
  const onProgress = (text: string) => console.error(`the narrow month, after ${seconds()} s: ${text}`);
  const { problems, counts } = await runModel({
    seed: 1,
    hours: 24 * days,
    width: 3,
    rounds: 1,
    eventsAtOnce: 4,
    flags: [],
    onProgress,
  });
  console.log(
    `\n${days} ingested days have ${counts.spans} spans, ${counts.lines} lines and ${counts.samples} samples.`,
  );
  console.log(
    [`${counts.responses} responses were compared in ${seconds()} s. Problems: ${problems.length}.`, ...problems].join(
      '\n',
    ),
  );
  if (problems.length > 0) process.exitCode = 1;
}
