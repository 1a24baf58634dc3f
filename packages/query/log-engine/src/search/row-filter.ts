import { compileStages, namesUsed, type Stage } from '@signaldb/logql';
import { RowPipeline } from '../select/row-pipeline.ts';
import type { Run } from '../select/run.ts';
import type { Selected } from '../select/select-parts.ts';

/** Decides which rows a pipeline keeps. It leaves out the stages after the last filter, and the fields that no filter uses. */
export class RowFilter {
  readonly readsLines: boolean;
  readonly chunkMax: number;
  readonly #pipeline: RowPipeline | undefined;
  readonly #passes: () => boolean;

  constructor(all: readonly Stage[], run: Run) {
    const stages = all.slice(0, all.findLastIndex(({ type }) => type === 'line-filter' || type === 'label-filter') + 1);
    const wanted = namesUsed(stages, new Set());
    // If nothing asks for errors, a parser can stop at the last field that is used.
    // Only `logfmt` with chosen keys can't, because the last of equal keys counts there.
    const readsToEnd = stages.some((stage) => stage.type === 'logfmt' && stage.extractions.length > 0);
    const awaited = wanted && !readsToEnd && ![...wanted].some((name) => name.startsWith('__')) ? wanted : undefined;
    this.#pipeline = stages.length > 0 ? new RowPipeline(stages, { wanted, awaited }, run) : undefined;
    this.#passes = this.#pipeline ? compileStages(this.#pipeline.line, stages) : () => true;
    this.readsLines = this.#pipeline?.readsLines ?? false;
    this.chunkMax = this.#pipeline?.chunkMax ?? 1 << 16;
  }

  /** Returns a test of the part's rows. It is valid until the next call. */
  async open(part: Selected): Promise<(row: number) => boolean> {
    if (!this.#pipeline) return this.#passes;
    const { load } = await this.#pipeline.open(part);
    return (row) => {
      load(row);
      return this.#passes();
    };
  }
}
