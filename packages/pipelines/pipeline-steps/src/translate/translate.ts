import { toCompose } from './compose.ts';
import { toHelmValues, toManifests } from './kubernetes.ts';
import type { PipelineFile } from './pipeline-text.ts';

function toScript({ path, spec }: PipelineFile): string {
  const isProcessDriver = spec.driver === 'process' || spec.driver === 'local';
  const container = spec.steps.find(({ image, command }) => image && !(isProcessDriver && command.length > 0));
  if (container)
    throw new Error(
      `The step "${container.id}" (line ${container.line}) runs an image. Give it a command and set spec.driver to process, or use -o docker-compose.`,
    );
  return `#!/bin/sh\nexec signaldb run --local '${path.replaceAll("'", "'\\''")}' "$@"\n`;
}

/** What runs a pipeline elsewhere, by the name of the target. Each throws an Error if the pipeline can't run there. */
export const translations = {
  'docker-compose': toCompose,
  kubernetes: toManifests,
  helm: toHelmValues,
  local: toScript,
};
