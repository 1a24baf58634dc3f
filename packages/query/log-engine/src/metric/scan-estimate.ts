// Estimates the CPU time of a scan from the share of rows that its first groups have selected. A clock would mostly
// measure the compilation of the code.
import type { LogGroup } from '../select/log-group.ts';
import type { Run } from '../select/run.ts';

/** Microseconds, measured with lines of 200 bytes: for each group, row and line, and for stages that read a line. */
const costsUs = { group: 300, row: 0.05, line: 0.25, classified: 0.45, staged: 2 };
const sampledRowsMin = 50_000;

export interface ScanKind {
  readonly readsLines: boolean;
  /** How the stages run on the lines that pass the line filters. Undefined if they don't read them. */
  readonly stages: 'classified' | 'staged' | undefined;
}

/** Returns a function that takes each group after its scan, with the number of its rows that have passed the filters. */
export function scanEstimator(groups: readonly LogGroup[], kind: ScanKind, run: Run) {
  const { stats } = run;
  const linesBefore = stats.lines;
  const allRows = groups.reduce((sum, { rows }) => sum + rows.rows, 0);
  let [doneRows, passedRows, usedGroups] = [0, 0, 0];
  return ({ rows }: LogGroup, passed: number): void => {
    if (doneRows >= sampledRowsMin) return;
    doneRows += rows.rows;
    passedRows += passed;
    if (passed > 0) usedGroups++;
    if (doneRows < sampledRowsMin) return;
    const selected = stats.lines - linesBefore;
    const usOfLine = costsUs.row + (kind.readsLines ? costsUs.line : 0);
    const stagesUs = kind.stages ? passedRows * costsUs[kind.stages] : 0;
    const doneUs = usedGroups * costsUs.group + selected * usOfLine + stagesUs;
    run.announce(((doneUs / 1000) * (allRows - doneRows)) / doneRows);
  };
}
