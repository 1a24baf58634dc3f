import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import type { Helm } from './helm.ts';

interface Artifact {
  readonly image: string;
}
interface Release {
  readonly chartPath: string;
  readonly valuesFiles?: readonly string[];
  readonly setValues?: Readonly<Record<string, unknown>>;
  readonly setValueTemplates?: Readonly<Record<string, string>>;
}
interface Config {
  readonly build: { readonly artifacts: readonly Artifact[] };
  readonly profiles: readonly {
    readonly name: string;
    readonly build?: Config['build'];
    readonly deploy: { readonly helm: { readonly releases: readonly [Release] } };
  }[];
}

/**
 * Renders the chart with the values of each profile in skaffold.yaml. The chart has to accept them, and to use the images that the profile
 * builds. Returns one line for each fault.
 */
export async function skaffoldFaults(helm: Helm, root: string): Promise<string[]> {
  const config: Config = parse(readFileSync(join(root, 'skaffold.yaml'), 'utf8'), { merge: true });
  const faults = config.profiles.map(async ({ name, build = config.build, deploy }) => {
    const images = build.artifacts.map(({ image }) => image);
    const built = images.map(builtReference);
    const [release] = deploy.helm.releases;
    const text = await helm('template', 'signaldb', join(root, release.chartPath), ...helmFlags(release, images, root));
    const used = [...text.matchAll(/^ +image: (\S+)$/gm)].map(([, image]) => image!);
    return used
      .filter((image) => !/minio|seaweedfs/.test(image) && !built.includes(image))
      .map((image) => `skaffold.yaml: profile ${name} doesn't build ${image}`);
  });
  return (await Promise.all(faults)).flat();
}

const builtReference = (image: string) => `${image}:built`;

/** What Skaffold passes to Helm, with the variables that its function `ConstructOverrideArgs` knows. */
function helmFlags(release: Release, images: readonly string[], root: string): string[] {
  const { valuesFiles = [], setValues = {}, setValueTemplates = {} } = release;
  const variables: Readonly<Record<string, string>> = {
    STORE_URL: 's3://bucket/prefix',
    ...Object.fromEntries(
      images.map((image) => [`IMAGE_FULLY_QUALIFIED_${image.replace(/[/.-]/g, '_')}`, builtReference(image)]),
    ),
  };
  const expand = (template: string) =>
    template.replace(/\{\{\.(\w+)\}\}/g, (_, variable: string) => {
      const value = variables[variable];
      if (value === undefined) throw new Error(`skaffold.yaml uses the unknown variable ${variable}`);
      return value;
    });
  return [
    ...Object.entries(setValues).flatMap(([key, value]) => ['--set', `${key}=${value}`]),
    ...Object.entries(setValueTemplates).flatMap(([key, template]) => ['--set', `${key}=${expand(template)}`]),
    ...valuesFiles.flatMap((file) => ['--values', join(root, file)]),
  ];
}
