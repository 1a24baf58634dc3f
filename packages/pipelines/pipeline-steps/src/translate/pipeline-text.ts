import type { PipelineSpec, StepSpec } from '@signaldb/pipeline';
import { type Document, parseDocument } from 'yaml';

/** A pipeline's file, and where it is. */
export interface PipelineFile {
  readonly path: string;
  readonly text: string;
  readonly spec: PipelineSpec;
  /** The image of SignalDB in one process. */
  readonly image: string;
}

type KeyPath = readonly (string | number)[];

/** A path in a step's `config`. A definition is read at the start, and belongs with the pipeline's file. */
export interface NamedFile {
  readonly at: KeyPath;
  readonly path: string;
  readonly isDefinition: boolean;
}

export const keyPathOf = ({ role, index = 0 }: StepSpec): KeyPath => ['spec', `${role}s`, index];

/** The file with its comments, for editing. `parseYaml` has checked the text against its limits when it read `spec`. */
export function documentOf({ text, spec }: PipelineFile): Document {
  const document = parseDocument(text, { merge: true, uniqueKeys: false });
  // The name may come from the file's path, which is another one at the target.
  if (!document.get('metadata')) document.delete('metadata');
  document.setIn(['metadata', 'name'], spec.name);
  return document;
}

export function namedFiles({ steps }: PipelineSpec): NamedFile[] {
  return steps.flatMap((step) => {
    const at = [...keyPathOf(step), 'config'];
    const { path, proto_file } = (step.type === 'component' ? {} : step.config) as Record<string, string | undefined>;
    return [
      ...(path ? [{ at: [...at, 'path'], path, isDefinition: false }] : []),
      ...(proto_file ? [{ at: [...at, 'proto_file'], path: proto_file, isDefinition: true }] : []),
      ...step.outputSchemas.map(({ schemaFile }, i) => ({
        at: [...at, 'output_schemas', i, 'schema_file'],
        path: schemaFile,
        isDefinition: true,
      })),
    ];
  });
}

/** The steps that are containers. @throws Error for a step that has only a command, since SignalDB's image has no programs */
export function containerSteps({ steps }: PipelineSpec): StepSpec[] {
  const own = steps.filter(({ type, config }) => type === 'component' && !(config as { endpoint?: string }).endpoint);
  const bare = own.find(({ image }) => !image);
  if (bare)
    throw new Error(
      `The step "${bare.id}" (line ${bare.line}) has no image, so it can't run in a container. Add one, or use -o local.`,
    );
  return own;
}
