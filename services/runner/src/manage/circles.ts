// Pipelines that feed each other would copy each row without end.
import { resolve, sep } from 'node:path';
import { type PipelineSpec, problemAt, type StepSpec, stepsBelow } from '@signaldb/pipeline';
import type { PipelineProblem } from '@signaldb/protocol';
import { tableOfSource } from '../steps/table-source.ts';

export interface PlacedPipeline {
  readonly spec: PipelineSpec;
  readonly baseDir: string;
}

/** Rows go from one table or directory to another. */
interface Flow {
  readonly pipeline: string;
  readonly step: StepSpec;
  readonly from: string;
  readonly to: string;
}

/**
 * The steps of a pipeline whose rows would come back to it.
 * @param tables the names of the tenant's tables
 */
export function circleProblems(
  own: PlacedPipeline,
  others: readonly PlacedPipeline[],
  tables: { has(name: string): boolean },
): PipelineProblem[] {
  const ownFlows = flowsOf(own, tables);
  const byStart = Map.groupBy([...ownFlows, ...others.flatMap((other) => flowsOf(other, tables))], ({ from }) => from);
  for (const first of ownFlows) {
    // A breadth-first search finds the shortest circle. The map grows while it is iterated.
    const paths = new Map([[first.to, [first]]]);
    for (const [place, path] of paths) {
      if (reads(first.from, place)) return [problemOf(path)];
      for (const [from, flows] of byStart)
        for (const flow of reads(from, place) ? flows : [])
          if (!paths.has(flow.to)) paths.set(flow.to, [...path, flow]);
    }
  }
  return [];
}

/** A directory is read with its subdirectories. */
const reads = (from: string, place: string): boolean => place === from || place.startsWith(from + sep);

function problemOf(path: readonly Flow[]): PipelineProblem {
  const [{ step, from }] = path as [Flow];
  const circle = [from, ...path.map(({ to, pipeline }) => `${to} (pipeline "${pipeline}")`)].join(' → ');
  const message = `its rows would be read again and again, in a circle: ${circle}. Write them to another place, or delete one of the pipelines`;
  return problemAt(step, message, '.config');
}

function flowsOf({ spec, baseDir }: PlacedPipeline, tables: { has(name: string): boolean }): Flow[] {
  const placeOf = ({ type, role, config }: StepSpec): string[] => {
    const { table, path } = config as { table: string; path: string };
    if (type === 'file' || type === 'parquet')
      return [resolve(baseDir, path.replace(/(?<![^/])(\*\*\/)?\*(\.parquet)?$/, ''))];
    if (type !== 'table' && type !== 'rollup') return [];
    return [(role === 'source' ? tableOfSource(table, tables) : table).toLowerCase()];
  };
  return spec.steps
    .filter(({ role }) => role === 'source')
    .flatMap((source) =>
      placeOf(source).flatMap((from) =>
        stepsBelow(spec, source.id).flatMap((step) =>
          placeOf(step).map((to) => ({ pipeline: spec.name, step, from, to })),
        ),
      ),
    );
}
