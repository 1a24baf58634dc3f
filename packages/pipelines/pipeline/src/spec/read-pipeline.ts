import { basename, dirname, parse } from 'node:path';
import { TypedYaml, unknown, YamlFileError } from '@signaldb/runtime/typed-yaml';
import { pipelineFile, sharedConfig, snakeCase, stepEntry, validName } from './file-schema.ts';
import type { PipelineSpec, StepRole, StepSpec } from './spec.ts';
import type { StepType } from './step.ts';
import { deadLettersType, pathOf, wire } from './wiring.ts';

/** Any account can have a file checked, in the thread that serves all others. 150 steps take about 10,000 tokens. */
const limits = { tokens: 30_000, values: 30_000 };

const roles = ['source', 'processor', 'sink'] as const;

/** The name of a pipeline whose file gives none: that of the file, or for `pipeline.yaml` that of its folder. */
export function nameOfFile(path: string): string {
  const { name } = parse(path);
  return (name === 'pipeline' ? basename(dirname(path)) : name).replace(/[. ]/g, '-');
}

/**
 * Reads a pipeline's file, and checks everything that can be checked without a server. If `types` has a sink of dead
 * letters and the file has none, one is added.
 * @throws YamlFileError
 */
export function readPipeline<Host>(text: string, types: readonly StepType<Host>[], defaultName = ''): PipelineSpec {
  const yaml = TypedYaml.parse(text, { limits });
  if (!yaml) throw YamlFileError.of('the file is empty. "signaldb init" writes an example');
  const file = yaml.read([], pipelineFile);
  yaml.throwProblems();
  const { metadata, spec } = file!;
  const { name = defaultName, namespace, labels, annotations } = metadata;
  if (!validName.safeParse(name).success)
    yaml.report(['metadata', 'name'], 'this is missing. Add it, with a name of letters, digits, "-" and "_"');
  const steps = roles.flatMap((role) =>
    spec[`${role}s`].flatMap((_, index) => readStep(yaml, { role, index }, types) ?? []),
  );
  yaml.throwProblems();
  const wired = wire(yaml, steps, types);
  yaml.throwProblems();
  const letters = types.find(({ name }) => name === deadLettersType);
  if (letters && !wired.some(({ type }) => type === deadLettersType)) {
    const implied = TypedYaml.parse(`spec: {sinks: [{id: ${deadLettersType}, type: ${deadLettersType}}]}`, {})!;
    wired.push({ ...readStep(implied, { role: 'sink', index: 0 }, types)!, line: 0 });
  }
  const { description = metadata.description, driver } = spec;
  return { name, namespace, labels, annotations, description, driver, steps: wired, warnings: yaml.warnings };
}

function readStep<Host>(
  yaml: TypedYaml,
  place: { readonly role: StepRole; readonly index: number },
  types: readonly StepType<Host>[],
): StepSpec | undefined {
  const path = pathOf(place);
  const entry = yaml.read(path, stepEntry);
  if (!entry) return undefined;
  const typeName = entry.image !== undefined || entry.command.length > 0 ? 'component' : entry.type;
  const type = types.find(({ role, name }) => role === place.role && name === typeName);
  if (!type) {
    yaml.report([...path, 'type'], typeProblem(typeName, place.role, types));
    return undefined;
  }
  const config = yaml.read([...path, 'config'], type.config, Object.keys(sharedConfig).map(snakeCase));
  if (config === undefined) return undefined;
  return { ...entry, ...entry.config, ...place, type: type.name, line: yaml.lineOf(path), config };
}

function typeProblem<Host>(name: string | undefined, role: StepRole, types: readonly StepType<Host>[]): string {
  const known = types.filter((type) => type.role === role).map((type) => type.name);
  if (name === undefined) return `this is missing. Add one of ${known.join(', ')}, or an "image" or a "command"`;
  if (name.includes('@'))
    return `SignalDB doesn't download components. Replace "${name.slice(0, 80)}" by its "image" or "command"`;
  const other = types.find((type) => type.name === name);
  return other
    ? `"${name}" is a ${other.role}. Move the step to spec.${other.role}s`
    : unknown(`type of ${role}`, name, known);
}
