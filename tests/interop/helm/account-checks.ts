import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import type { Manifest } from './manifest.ts';

interface User {
  readonly name: string;
  readonly password: string;
  readonly write?: boolean;
}

const accountsOf = (provisioning: string): unknown[] =>
  parse(provisioning).datasources.map(({ basicAuthUser }: { basicAuthUser?: string }) => basicAuthUser);

/** Grafana lends its credentials to its viewers, so they must not allow writes. Returns one line for each fault. */
export function grafanaAccountFaults(manifests: readonly Manifest[]): string[] {
  const provisioning = manifests.find(({ data }) => data?.['signaldb.yaml'])?.data?.['signaldb.yaml'];
  const secret = manifests.find(({ stringData }) => stringData?.['auth.yaml'])?.stringData;
  if (!provisioning || !secret) return [];
  const users: readonly User[] = parse(secret['auth.yaml']!).users;
  const plain = readFileSync(new URL('../../../deploy/grafana/datasource.yaml', import.meta.url), 'utf8');
  return [...accountsOf(provisioning), ...accountsOf(plain)].flatMap((name) => {
    const user = users.find((user) => user.name === name);
    if (!user || user.write) return [`Grafana's account ${name} is missing or can write`];
    const hasOwnPassword = user.password === secret['grafana-password'] && user.password !== secret.token;
    return hasOwnPassword ? [] : [`Grafana's account ${name} has no password of its own`];
  });
}
