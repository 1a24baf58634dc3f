import editDistance from 'leven';

/** The candidate that a mistyped name most likely meant, or undefined if none is similar. */
export function nearest(name: string, candidates: readonly string[]): string | undefined {
  const wanted = fold(name);
  let best: string | undefined;
  let bestDistance = Number.POSITIVE_INFINITY;
  for (const candidate of candidates) {
    const distance = Math.min(
      editDistance(wanted, fold(candidate)),
      1 + editDistance(lastWord(name), lastWord(candidate)),
    );
    if (distance < bestDistance) [best, bestDistance] = [candidate, distance];
  }
  return bestDistance <= Math.max(2, Math.floor(wanted.length / 3)) ? best : undefined;
}

const fold = (text: string) => text.toLowerCase().replace(/[^a-z0-9.]/g, '');
const lastWord = (text: string) => fold(text).split('.').at(-1)!;
