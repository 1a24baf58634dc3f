// The pipelines that the operator has put into the runner's settings.
import { readdirSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { defaultTenant, isTenant } from '@signaldb/access';
import { nameOfFile, type PipelineSpec, permissionsOf, problemAt, readPipeline } from '@signaldb/pipeline';
import type { PipelineProblem, PipelineRecord } from '@signaldb/protocol';
import { InputError, readTextFile, StartupError } from '@signaldb/runtime';
import { problemText, YamlFileError } from '@signaldb/runtime/typed-yaml';
import type { RunnerConfig } from '../config.ts';
import { stepTypes } from '../steps/step-types.ts';

export type OwnPipeline = Pick<PipelineRecord, 'tenant' | 'name' | 'yaml' | 'baseDir'>;

const tenantAnnotation = 'signaldb/tenant';

/** Reads the files of `runner.files`. @throws StartupError */
export function readOwnPipelines({ files }: Pick<RunnerConfig, 'files'>): OwnPipeline[] {
  const isFolder = (path: string) => statSync(path, { throwIfNoEntry: false })?.isDirectory();
  const inFolder = (dir: string) =>
    readdirSync(dir)
      .filter((name) => /^[^.].*(?<!\.test)\.ya?ml$/.test(name))
      .sort()
      .map((name) => join(dir, name));
  const found: OwnPipeline[] = [];
  for (const file of files.flatMap((path) => (isFolder(path) ? inFolder(path) : [path]))) {
    try {
      const yaml = readTextFile(file);
      const { name, annotations } = readPipeline(yaml, stepTypes, nameOfFile(file));
      const tenant = annotations[tenantAnnotation] ?? defaultTenant;
      if (!isTenant(tenant)) throw new InputError(`has an invalid tenant in the annotation ${tenantAnnotation}`);
      if (found.some((other) => other.tenant === tenant && other.name === name))
        throw new InputError(`has the pipeline "${name}", as another file of runner.files does. Rename one`);
      found.push({ tenant, name, yaml, baseDir: dirname(file) });
    } catch (error) {
      if (error instanceof InputError) throw new StartupError('CONFIG_INVALID', error.in(file));
      if (error instanceof YamlFileError)
        throw new StartupError('CONFIG_INVALID', problemText(error.problems[0]!, file));
      throw error;
    }
  }
  return found;
}

/** The steps that need what the operator hasn't allowed for pipelines from the network. */
export function permissionProblems(spec: PipelineSpec, { allow }: Pick<RunnerConfig, 'allow'>): PipelineProblem[] {
  return spec.steps.flatMap((step) => {
    const missing = permissionsOf(step, stepTypes).filter((permission) => !allow.includes(permission));
    if (missing.length === 0) return [];
    const message = `the step "${step.id}" needs the permission for ${missing.join(' and ')}. An operator can add it to runner.allow, or the file to runner.files. "signaldb run --local" runs it on this machine`;
    return [problemAt(step, message)];
  });
}
