import type { RowGroup } from '@signaldb/columns';
import { compileStages, isFilter, namesUsed, type Stage } from '@signaldb/logql';
import { type RowClasses, RowPipeline, type Selected } from '../row-pipeline.ts';
import { type Rows, rowsMarked } from '../rows.ts';
import type { Run } from '../run.ts';
import { ClassResults } from './class-results.ts';

const blockBits = 9;
const [untested, kept, dropped] = [0, 1, 2];

/** Decides which rows a pipeline keeps. It leaves out the stages after the last filter, and the fields that no filter uses. */
export class RowFilter {
  readonly readsLines: boolean;
  readonly chunkMax: number;
  readonly #pipeline: RowPipeline | undefined;
  readonly #passes: () => boolean;
  readonly #run: Run;
  readonly #known = new ClassResults();

  constructor(all: readonly Stage[], run: Run) {
    const stages = all.slice(0, all.findLastIndex(isFilter) + 1);
    const wanted = namesUsed(stages, new Set());
    // If nothing asks for errors, a parser can stop at the last field that is used.
    // Only `logfmt` with chosen keys can't, because the last of equal keys counts there.
    const readsToEnd = stages.some((stage) => stage.type === 'logfmt' && stage.extractions.length > 0);
    const awaited = wanted && !readsToEnd && ![...wanted].some((name) => name.startsWith('__')) ? wanted : undefined;
    this.#pipeline = stages.length > 0 ? new RowPipeline({ stages, wanted, awaited, labels: [] }, run) : undefined;
    this.#passes = this.#pipeline ? compileStages(this.#pipeline.line, stages) : () => true;
    this.#run = run;
    this.readsLines = this.#pipeline?.readsLines ?? false;
    this.chunkMax = this.#pipeline?.chunkMax ?? 1 << 16;
  }

  /** Brings the labels that the filters use into the cache. */
  async readAhead(slice: RowGroup): Promise<void> {
    await this.#pipeline?.readAhead(slice);
  }

  /** The rows of a part that pass. */
  async keep(part: Selected): Promise<Rows> {
    const passes = await this.open(part);
    const marks = new Uint8Array(part.rows.length);
    await this.#run.inChunks(marks.length, this.chunkMax, (from, to) => {
      for (let i = from; i < to; i++) marks[i] = passes(i) ? 1 : 0;
    });
    return rowsMarked(part.rows, marks);
  }

  /** Returns a test of the part's rows, by their position in `part.rows`. It is valid until the next call. */
  async open(part: Selected): Promise<(position: number) => boolean> {
    const pipeline = this.#pipeline;
    if (!pipeline) return this.#passes;
    const opened = await pipeline.open(part);
    const passes = (position: number) => {
      opened.load(part.rows[position]!);
      return this.#passes();
    };
    // Rows are classified in blocks when they are first tested, because a search may need only the last ones.
    let block = -1;
    let classes: RowClasses | undefined;
    let results = new Uint8Array(0);
    return (position) => {
      if (block !== position >> blockBits) {
        block = position >> blockBits;
        classes = pipeline.classesOf(opened, part.rows.subarray(block << blockBits, (block + 1) << blockBits));
        results = new Uint8Array(classes?.count ?? 0);
      }
      const number = classes?.numbers[position - (block << blockBits)];
      if (number === undefined) return passes(position);
      if (results[number] === untested) {
        const id = classes!.idAt(position - (block << blockBits));
        results[number] = this.#known.resultOf(id) || (passes(position) ? kept : dropped);
        this.#known.keep(id, results[number]);
      }
      return results[number] === kept;
    };
  }
}
