// The programs with which SignalDB is compared, or which send to it. Each is installed once into the cache directory.
import { existsSync } from 'node:fs';
import { cp, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { fillOnce, install } from './install.ts';
import type { SuiteContext } from './suite.ts';

const prometheusVersion = 'v0.316.0';
const skaffoldVersion = 'v2.16.1';

/** Returns the path of Prometheus 3, with promtool in the same directory. `PROMETHEUS_3` names another one. */
export async function prometheus3({ cacheDir, log }: SuiteContext): Promise<string> {
  if (process.env.PROMETHEUS_3) return process.env.PROMETHEUS_3;
  const directory = join(cacheDir, 'go', `prometheus@${prometheusVersion}`);
  await fillOnce(directory, async (draft) => {
    log(`building Prometheus ${prometheusVersion} from its Go module (once, some minutes)`);
    const commands = ['prometheus', 'promtool'].map(
      (name) => `github.com/prometheus/prometheus/cmd/${name}@${prometheusVersion}`,
    );
    // Service discovery needs the SDKs of all clouds, which take most of the build's time.
    await install('go', ['install', '-tags', 'remove_all_sd', ...commands], { env: { ...process.env, GOBIN: draft } });
  });
  return join(directory, 'prometheus');
}

/** Returns the directory of the test scripts in Prometheus' Go module. `PROMQL_SCRIPTS` names another one. */
export async function promqlScripts({ cacheDir }: SuiteContext): Promise<string> {
  if (process.env.PROMQL_SCRIPTS) return process.env.PROMQL_SCRIPTS;
  const download = ['mod', 'download', '-json', `github.com/prometheus/prometheus@${prometheusVersion}`];
  return join(JSON.parse(await install('go', download, { cwd: cacheDir })).Dir, 'promql/promqltest/testdata');
}

/** Returns the path of Skaffold. `SKAFFOLD` names another one. */
export async function skaffoldProgram({ cacheDir, log }: SuiteContext): Promise<string> {
  if (process.env.SKAFFOLD) return process.env.SKAFFOLD;
  const directory = join(cacheDir, 'go', `skaffold@${skaffoldVersion}`);
  await fillOnce(directory, async (draft) => {
    log(`building Skaffold ${skaffoldVersion} from its Go module (once, some minutes)`);
    const path = 'github.com/GoogleContainerTools/skaffold/v2';
    // `go install` rejects a module that replaces others, so it is built in its own directory.
    const { Dir: cwd } = JSON.parse(
      await install('go', ['mod', 'download', '-json', `${path}@${skaffoldVersion}`], { cwd: draft }),
    );
    // Without optimisation, the build is faster.
    const flags = [
      '-gcflags=all=-N -l -dwarf=false',
      `-ldflags=-s -w -X ${path}/pkg/skaffold/version.version=${skaffoldVersion}`,
    ];
    await install('go', ['build', ...flags, '-o', draft, './cmd/skaffold'], {
      cwd,
      env: { ...process.env, CGO_ENABLED: '0' },
    });
  });
  return join(directory, 'skaffold');
}

/**
 * Returns the path of a program of a Debian package. The package is only unpacked, so no service is started. Root is
 * needed only if apt has no package lists yet.
 */
export async function debianProgram({ cacheDir, log }: SuiteContext, name: string, program: string): Promise<string> {
  const directory = join(cacheDir, 'debian', name);
  await fillOnce(directory, async (cwd) => {
    log(`unpacking Debian's package ${name} (once)`);
    if (process.getuid?.() === 0) await install('apt-get', ['update', '-qq']);
    await install('apt-get', ['download', '-qq', name], { cwd });
    const [archive] = await readdir(cwd);
    await install('dpkg-deb', ['--extract', archive!, '.'], { cwd });
    await rm(join(cwd, archive!));
  });
  return join(directory, 'usr/bin', program);
}

/** Returns the path of Debian's Alertmanager, which reads its templates from a fixed place. `ALERTMANAGER` names another one. */
export async function alertmanagerProgram(context: SuiteContext): Promise<string> {
  if (process.env.ALERTMANAGER) return process.env.ALERTMANAGER;
  const program = await debianProgram(context, 'prometheus-alertmanager', 'prometheus-alertmanager');
  const templates = '/usr/share/prometheus/alertmanager';
  if (existsSync(join(templates, 'default.tmpl'))) return program;
  await cp(join(program, '../../..', templates), templates, { recursive: true }).catch((cause) => {
    throw new Error(`${templates} cannot be created. Run: sudo apt-get install prometheus-alertmanager`, { cause });
  });
  return program;
}
