import type { StagedRows } from '../forward/gatherer.ts';
import type { SeriesCut } from './series-drop-agreement.ts';
import type { SeriesLimit } from './series-limit.ts';
import type { LimitedRequest, Remainder } from './tenant-limits.ts';

/** What the limits leave of a request. */
export interface StagedRest {
  readonly rest: StagedRows;
  readonly remainder: Remainder;
  /** What the limit of live series has removed. */
  readonly cut: SeriesCut;
  /** Counts the rejected rows in the metrics. */
  count(): void;
}

export interface StageRestOptions {
  readonly request: LimitedRequest;
  readonly stage: (payload: Uint8Array) => StagedRows;
  readonly seriesLimit: Pick<SeriesLimit, 'cut'> | undefined;
  /** What a tenant's own limit has left. */
  readonly remainder: Remainder | undefined;
  /** Takes the place of what this acceptor's limit would remove. */
  readonly agreed: SeriesCut | undefined;
}

/** Decodes what the limits leave of a request, in place of its staged rows. At least one limit has to apply. */
export function stageRest(staged: StagedRows, options: StageRestOptions): StagedRest {
  const { request, stage, seriesLimit, agreed } = options;
  const rejected: [Remainder, number][] = [];
  const cut: (readonly number[])[] = [];
  let rest = staged;
  function cutFurther(earlier?: Remainder): Remainder | undefined {
    const excess = agreed ? agreed[cut.length] : rest.result.excess;
    if (excess) cut.push(excess);
    return excess && seriesLimit!.cut(request, excess, earlier);
  }
  for (let next = options.remainder ?? cutFurther(); next; next = cutFurther(next)) {
    const rowsBefore = rest.result.rows;
    rest.rollback();
    rest = stage(next.payload);
    // The series limit may remove series from a request in several passes. The request is counted once.
    const earlierRows = cut.length > 1 ? rejected.pop()![1] : 0;
    rejected.push([next, earlierRows + rowsBefore - rest.result.rows]);
  }
  const count = () => {
    for (const [remainder, rows] of rejected) remainder.countRejected(rows);
  };
  return { rest, remainder: rejected.at(-1)![0], cut, count };
}
