// `npm run auth-hash`: the same as `signaldb auth-hash`.
import { hashCommands } from './hashes.ts';

const usage = hashCommands.map(({ name, description }) => `npm run ${name.replace(' ', ' -- ')}: ${description}\n`);
const [what = ''] = process.argv.slice(2);
const command = hashCommands.find(({ name }) => name === `auth-hash ${what}`);
if (command) {
  await command.run({ config: {}, parameters: [] }).catch(({ message }: Error) => {
    process.stderr.write(`${message}\n`);
    process.exitCode = 1;
  });
} else if (['help', '--help', '-h'].includes(what)) {
  process.stdout.write(usage.join(''));
} else {
  process.stderr.write(usage.join(''));
  process.exitCode = 2;
}
