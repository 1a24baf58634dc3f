import { fork } from 'node:child_process';
import { join } from 'node:path';
import { connectRaftClient } from '@signaldb/raft';
import { freePorts } from '@signaldb/runtime/testing/free-ports';
import { serverFlags } from '../../scripts/server-flags.ts';
import { type Cluster, type Member, memberNames, type Writer } from './cluster.ts';
import { encodePut } from './put-message.ts';

/** Starts three members of @signaldb/raft. */
export async function startOwn(dir: string): Promise<Cluster> {
  const ports = await freePorts(memberNames.length);
  const endpoints = Object.fromEntries(memberNames.map((name, i) => [name, `grpc://127.0.0.1:${ports[i]}`]));
  const members = await Promise.all(memberNames.map((name) => startMember(name, endpoints, join(dir, name))));
  return { name: '@signaldb/raft', method: '/bench.KeyValues/Put', encode: encodePut, members, openStream };
}

function openStream(address: string): Writer {
  const client = connectRaftClient([`grpc://${address}`]);
  return { put: (message) => client.propose(message), close: () => void client.close() };
}

async function startMember(name: string, endpoints: object, dir: string): Promise<Member> {
  const args = [name, JSON.stringify(endpoints), dir];
  const child = fork(join(import.meta.dirname, 'own-member.ts'), args, { execArgv: [...serverFlags] });
  let isLeader = false;
  const port = await new Promise<number>((resolve, reject) => {
    child.on('message', (message: { port?: number; isLeader?: boolean }) => {
      isLeader = message.isLeader ?? isLeader;
      if (message.port !== undefined) resolve(message.port);
    });
    child.once('exit', (code) => reject(new Error(`a member of @signaldb/raft ended with code ${code}`)));
  });
  return {
    pid: child.pid!,
    address: `127.0.0.1:${port}`,
    isLeader: async () => isLeader && child.exitCode === null && child.signalCode === null,
    kill: () => child.kill('SIGKILL'),
  };
}
