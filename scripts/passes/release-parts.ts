import { modeNames } from '../../tests/cluster/acceptance/modes.ts';
import { bundles, interopSuite, longTest, type Unit } from './passes.ts';

const unitsOf = (entries: readonly string[], ...commands: string[]): Unit[] =>
  commands.map((command) => ({ command, entries }));

/** What a release has to pass, by the names of its parts. `files` are those of the checkout. */
export const releaseParts = (files: readonly string[]): Readonly<Record<string, readonly Unit[]>> => ({
  long: files.filter((path) => path.endsWith('.long.test.ts')).map(longTest),
  interop: files.flatMap((path) => /^tests\/interop\/suites\/([\w-]+)\.ts$/.exec(path)?.[1] ?? []).map(interopSuite),
  simulate: [
    ...unitsOf(['tests/raft/main.ts'], 'simulate -- --seed 1 --histories 100'),
    ...unitsOf(['tests/alerts/main.ts'], 'simulate:alerts'),
  ],
  model: unitsOf(['tests/model/main.ts'], 'model -- --rounds 1 --readers --seed 1480091834'),
  fuzz: unitsOf(
    ['tests/fuzz'],
    'fuzz -- flight --cases 150000 --minutes 0.4 --seed 1',
    'fuzz -- flight-stress --cases 1 --seed 5',
  ),
  chaos: unitsOf(['tests/chaos/main.ts'], 'chaos -- --faults 100 --minutes 20'),
  divided: unitsOf(
    ['tests/chaos/main.ts'],
    'chaos -- --faults 30 --minutes 6 --target cluster --acceptors 3 --writers 2 --divided',
  ),
  soak: unitsOf(['tests/soak/main.ts'], 'soak -- --minutes 20', 'soak -- --days 40', 'soak -- --hostile --minutes 3'),
  cluster: unitsOf(
    [
      'tests/cluster',
      'helm',
      'deploy',
      'skaffold.yaml',
      '.dockerignore',
      'scripts/images.ts',
      'scripts/kubernetes.ts',
      bundles,
    ],
    ...modeNames.map((mode) => `test:cluster -- --mode ${mode}`),
  ),
});
