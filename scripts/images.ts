// Builds the container images of deploy/Dockerfile: npm run images -- --help
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { readArguments } from './arguments.ts';
import { builderNames, buildImage, chooseBuilder, fail, platformArguments, run } from './image-builder.ts';

const root = join(import.meta.dirname, '..');
const services = readdirSync(join(root, 'services'));
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string };

const usage = `npm run images -- [flags] [-- arguments of the build command]

Builds the images <registry>/signaldb/<service>:<tag>, with ${builderNames.join(', ')}, whichever is installed.

  --registry HOST   default none
  --tag TAG         default ${version}
  --builder NAME    ${builderNames.join(', ')}
  --platform NAME   linux/amd64 or linux/arm64; with docker also both, separated by a comma. Default: this machine's
  --only SERVICE    only this image; may be repeated. The chart's mode single needs only signaldb
  --push            push the images to the registry
  --help            this`;

const options = {
  registry: { type: 'string' },
  tag: { type: 'string', default: version },
  builder: { type: 'string' },
  platform: { type: 'string' },
  only: { type: 'string', multiple: true, default: services },
  push: { type: 'boolean', default: false },
} as const;
const { values: flags, positionals } = readArguments(usage, (args) =>
  parseArgs({ args, options, allowPositionals: true }),
);
if (flags.push && !flags.registry) fail('--push needs a registry: add --registry HOST.');
const unknown = flags.only.find((service) => !services.includes(service));
if (unknown !== undefined) fail(`--only is ${services.join(', ')}, not "${unknown}".`);

const builder = chooseBuilder(flags.builder);
const images = flags.only.map((target) => ({
  target,
  name: `${flags.registry ? `${flags.registry}/` : ''}signaldb/${target}:${flags.tag}`,
}));
const args = [...platformArguments(builder, flags.platform), ...positionals];
// Only Docker reuses the layers that all images have in common. The others build them once, as a separate image.
if (builder !== 'docker') {
  const name = `localhost/signaldb-runtime:${flags.tag}`;
  buildImage(builder, { target: 'runtime', name }, args);
  args.push('--build-context', `runtime=container-image://${name}`);
}
for (const image of images) buildImage(builder, image, args);
if (flags.push) for (const { name } of images) run([builder, 'push', name]);
console.log(`Built ${images.map(({ name }) => name).join(', ')}.`);
