// The graph of a pipeline: its checks, its order, and what follows from it.
import type { PipelineProblem } from '@signaldb/protocol';
import { type Path, type TypedYaml, unknown } from '@signaldb/runtime/typed-yaml';
import type { PipelineSpec, StepSpec } from './spec.ts';
import type { Delivery, Permission, StepType } from './step.ts';

/** The type of the sink that gets the rows which other steps reject. */
export const deadLettersType = 'dead_letters';

export const defaultBatchSize = 100_000;

/** Where a step is in the file. */
export const pathOf = ({ role, index = 0 }: Pick<StepSpec, 'role' | 'index'>): Path => ['spec', `${role}s`, index];

/** A problem with a step, or with a key of it such as `.config.table`. */
export const problemAt = ({ line, role, index = 0 }: StepSpec, message: string, key = ''): PipelineProblem => ({
  line,
  field: `spec.${role}s[${index}]${key}`,
  message,
});

/** The type of a step that `readPipeline` has read with the same types. */
export const typeOf = <Host>(step: StepSpec, types: readonly StepType<Host>[]): StepType<Host> =>
  types.find(({ role, name }) => role === step.role && name === step.type)!;

/** Reports the faults of the graph. Returns the steps so that each comes after its inputs. */
export function wire<Host>(yaml: TypedYaml, steps: readonly StepSpec[], types: readonly StepType<Host>[]): StepSpec[] {
  const report = (step: StepSpec, field: Path, message: string) => yaml.report([...pathOf(step), ...field], message);
  const ids = steps.map(({ id }) => id);
  if (!steps.some(({ role }) => role === 'source'))
    yaml.report(['spec', 'sources'], 'a pipeline needs a source. Add one');
  for (const step of steps) {
    const { id, role, inputs } = step;
    const isLetters = step.type === deadLettersType;
    if (steps.find((other) => other.id === id) !== step)
      report(step, ['id'], `two steps have the id "${id}". Rename one`);
    if (id === deadLettersType && !isLetters)
      report(step, ['id'], 'this id belongs to the dead letters. Rename the step');
    if (isLetters && steps.find(({ type }) => type === deadLettersType) !== step)
      report(step, ['type'], 'a pipeline has one sink of dead letters. Remove this one');
    if (role === 'source' && inputs.length > 0) report(step, ['inputs'], 'a source has no inputs. Remove them');
    else if (isLetters && inputs.length > 0)
      report(step, ['inputs'], 'it gets what any step rejects. Remove the inputs');
    else if (role !== 'source' && !isLetters && inputs.length === 0)
      report(step, ['inputs'], `this is missing. Name the steps whose rows it gets, such as [${ids[0]}]`);
    const senders = steps.filter((other) => other.role !== 'sink' && other !== step).map((other) => other.id);
    for (const [i, input] of inputs.entries()) {
      if (inputs.indexOf(input) < i) report(step, ['inputs', i], `"${input}" is named twice. Remove one`);
      else if (!ids.includes(input))
        report(
          step,
          ['inputs', i],
          `${unknown('step', input, senders).replace(/\w$/, '$&.')} Or add a step with this id`,
        );
      else if (input !== id && !senders.includes(input))
        report(step, ['inputs', i], `"${input}" is a sink, and has no output. Name one of its inputs`);
    }
    for (const [i, other] of step.dependsOn.entries())
      if (!ids.includes(other)) report(step, ['depends_on', i], unknown('step', other, ids));
    if (role !== 'processor' && step.schemaMapping.size > 0)
      report(step, ['config', 'schema_mapping'], 'only a processor maps event types. Move this to one');
    if (step.replicas > 1 && step.type !== 'component')
      report(step, ['replicas'], 'a built-in step runs once. Remove this, or set performance.parallel_conversion');
  }
  if (yaml.problems.length > 0) return [];
  const ordered = inOrder(steps, (step) => step.inputs);
  const looped = steps.find((step) => !ordered.includes(step));
  if (looped) report(looped, ['inputs'], 'the inputs form a circle. Remove one of them');
  const started = inOrder(steps, (step) => step.dependsOn);
  const waiting = steps.find((step) => !started.includes(step));
  if (waiting) report(waiting, ['depends_on'], 'these steps wait for each other. Remove one of the entries');
  const sent = new Map<string, readonly string[]>();
  const wired = new Map<string, StepSpec>();
  for (const step of ordered) {
    const type = typeOf(step, types);
    if (!('delivery' in type) && !steps.some(({ inputs }) => inputs.includes(step.id))) {
      const message = `no step reads "${step.id}", so its output is discarded. Add it to the inputs of a step`;
      // A user's program may also serve clients of its own.
      yaml.report([...pathOf(step), 'id'], message, { isWarning: step.type === 'component' });
    }
    const accepted = acceptedTypes(step);
    for (const [i, input] of step.inputs.entries()) {
      const offered = sent.get(input)!;
      if (offered.length > 0 && accepted.length > 0 && !offered.some((one) => accepted.includes(one)))
        report(
          step,
          ['inputs', i],
          `"${input}" sends ${offered.join(', ')}, but this step takes ${accepted.join(', ')}. Correct the event types, or put a processor between them`,
        );
    }
    const declared = declaredOutputs(step);
    sent.set(step.id, declared.length > 0 ? declared : (type.outputEventTypes?.(step) ?? []));
    // Otherwise, a step would join again what its input has divided.
    const inherited = step.inputs.map((input) => wired.get(input)!.arrow.batchSize);
    const batchSize = step.arrow.batchSize || (inherited.length > 0 ? Math.min(...inherited) : defaultBatchSize);
    wired.set(step.id, { ...step, arrow: { ...step.arrow, batchSize } });
  }
  return [...wired.values()];
}

/** The event types that a step gets. Empty: all. */
export const acceptedTypes = ({ inputEventTypes, schemaMapping }: StepSpec): readonly string[] =>
  inputEventTypes.length > 0 ? inputEventTypes : [...schemaMapping.keys()];

/** The event types that the file says a step sends. Empty if it doesn't say. */
export function declaredOutputs({ outputEventTypes, outputSchemas, schemaMapping }: StepSpec): readonly string[] {
  if (outputEventTypes.length > 0) return outputEventTypes;
  return [...new Set([...outputSchemas.map(({ eventType }) => eventType), ...schemaMapping.values()])];
}

/** Each step comes after those that `before` names, and otherwise keeps its place. Steps in a circle are left out. */
export function inOrder(steps: readonly StepSpec[], before: (step: StepSpec) => readonly string[]): StepSpec[] {
  const done = new Map<string, StepSpec>();
  for (;;) {
    const next = steps.find((step) => !done.has(step.id) && before(step).every((id) => done.has(id)));
    if (!next) return [...done.values()];
    done.set(next.id, next);
  }
}

/** The steps that get the rows of a step, directly or through others. */
export function stepsBelow({ steps }: Pick<PipelineSpec, 'steps'>, id: string): StepSpec[] {
  const ids = new Set([id]);
  return steps.filter((step) => step.inputs.some((input) => ids.has(input)) && ids.add(step.id));
}

/** What an operator has to allow for a step. */
export function permissionsOf<Host>(step: StepSpec, types: readonly StepType<Host>[]): readonly Permission[] {
  const own = typeOf(step, types).needs?.(step) ?? [];
  return [...new Set<Permission>([...own, ...(step.outputSchemas.length > 0 ? (['files'] as const) : [])])];
}

/** The guarantee for the rows that a step stores or sends: the weakest on their way. Undefined for other steps. */
export function deliveryOf<Host>(
  step: StepSpec,
  spec: PipelineSpec,
  types: readonly StepType<Host>[],
): Delivery | undefined {
  const own = typeOf(step, types);
  if (own.role === 'source' || !own.delivery) return undefined;
  const found = new Set([own.delivery(step)]);
  const above = new Set(step.type === deadLettersType ? spec.steps.map(({ id }) => id) : step.inputs);
  for (const other of spec.steps.toReversed()) {
    if (!above.has(other.id)) continue;
    for (const input of other.inputs) above.add(input);
    const type = typeOf(other, types);
    if (type.role === 'source' && !type.canReplay(other)) found.add('at least once');
    if ('isBestEffort' in type && type.isBestEffort?.(other)) found.add('best effort');
  }
  return (['best effort', 'at least once', 'exactly once'] as const).find((delivery) => found.has(delivery));
}
