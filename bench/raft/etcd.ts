import { execFile, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePorts } from '@signaldb/runtime/testing/free-ports';
import { type Cluster, type Member, memberNames } from './cluster.ts';
import { encodePut } from './put-message.ts';

const execute = promisify(execFile);

/** The folder with the programs etcd and etcdctl; undefined if it isn't in the PATH. */
export const findEtcd = (): string | undefined =>
  (process.env.PATH ?? '').split(':').find((dir) => ['etcd', 'etcdctl'].every((name) => existsSync(join(dir, name))));

/** Starts three members of etcd, with its default settings. */
export async function startEtcd(programs: string, dir: string): Promise<Cluster> {
  const ports = await freePorts(2 * memberNames.length);
  const peers = memberNames.map((name, i) => `${name}=http://127.0.0.1:${ports[i]}`).join();
  const members = memberNames.map((name, i): Member => {
    const [peer, client] = [`http://127.0.0.1:${ports[i]}`, `127.0.0.1:${ports[i + memberNames.length]}`];
    const flags = {
      name,
      'data-dir': join(dir, name),
      'listen-peer-urls': peer,
      'initial-advertise-peer-urls': peer,
      'listen-client-urls': `http://${client}`,
      'advertise-client-urls': `http://${client}`,
      'initial-cluster': peers,
      'log-level': 'error',
    };
    const child = spawn(
      join(programs, 'etcd'),
      Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`),
      { stdio: 'ignore' },
    );
    return {
      pid: child.pid!,
      address: client,
      async isLeader() {
        const status = ['--endpoints', client, '--command-timeout', '2s', 'endpoint', 'status', '--write-out', 'json'];
        const { stdout } = await execute(join(programs, 'etcdctl'), status);
        // Member ids are larger than exact doubles, but differ in their leading digits.
        const [{ Status }] = JSON.parse(stdout) as [{ Status: { header: { member_id: number }; leader: number } }];
        return Status.leader === Status.header.member_id;
      },
      kill: () => child.kill('SIGKILL'),
    };
  });
  return { name: 'etcd', method: '/etcdserverpb.KV/Put', encode: encodePut, members };
}
