import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { until } from '../../system/until.ts';
import { addresses, type Node, nodes, routedHosts } from './addresses.ts';
import type { StartDaemon } from './daemon.ts';

const execute = promisify(execFile);

/** Files of the control plane, which the nodes need too. */
export interface ControlPlane {
  readonly authorityFile: string;
  /** Gives all rights. */
  readonly adminConfig: string;
  /** By the node's name. */
  readonly kubeletConfigs: Readonly<Record<string, string>>;
}

const readyMsMax = 300_000;

/** Starts etcd, the API server, the controller manager, the scheduler and the cluster's DNS server. */
export async function startControlPlane(dir: string, startDaemon: StartDaemon): Promise<ControlPlane> {
  const keys = join(dir, 'pki');
  const version = await kubernetesVersion();
  const settingsFor = async ({ name }: Node): Promise<readonly string[]> => {
    const file = join(dir, `kubeadm-${name}.yaml`);
    await writeFile(file, kubeadmSettings(name, version, keys));
    return ['--config', file];
  };
  const settings = await settingsFor(nodes[0]!);
  await execute('kubeadm', ['init', 'phase', 'certs', 'all', ...settings]);
  await execute('kubeadm', ['init', 'phase', 'kubeconfig', 'all', ...settings, '--kubeconfig-dir', dir]);
  const kubeletConfigs: Record<string, string> = {};
  for (const node of nodes) {
    const folder = join(dir, node.name);
    const to = ['--kubeconfig-dir', folder];
    await execute('kubeadm', ['init', 'phase', 'kubeconfig', 'kubelet', ...(await settingsFor(node)), ...to]);
    kubeletConfigs[node.name] = join(folder, 'kubelet.conf');
  }

  // Its data is gone with the machine, so it needn't reach the disk.
  startDaemon('etcd', [
    '--data-dir=/run/etcd',
    '--unsafe-no-fsync',
    '--logger=zap',
    `--listen-metrics-urls=http://${addresses.controlPlane}:2381`,
  ]);
  const key = (name: string) => join(keys, name);
  startDaemon('kube-apiserver', [
    '--etcd-servers=http://127.0.0.1:2379',
    `--advertise-address=${addresses.controlPlane}`,
    `--service-cluster-ip-range=${addresses.services}`,
    '--authorization-mode=Node,RBAC',
    `--client-ca-file=${key('ca.crt')}`,
    `--tls-cert-file=${key('apiserver.crt')}`,
    `--tls-private-key-file=${key('apiserver.key')}`,
    `--kubelet-client-certificate=${key('apiserver-kubelet-client.crt')}`,
    `--kubelet-client-key=${key('apiserver-kubelet-client.key')}`,
    '--kubelet-preferred-address-types=InternalIP',
    '--service-account-issuer=https://kubernetes.default.svc.cluster.local',
    `--service-account-key-file=${key('sa.pub')}`,
    `--service-account-signing-key-file=${key('sa.key')}`,
    // It passes requests for the metrics API on to metrics-server.
    `--requestheader-client-ca-file=${key('front-proxy-ca.crt')}`,
    '--requestheader-allowed-names=front-proxy-client',
    '--requestheader-username-headers=X-Remote-User',
    '--requestheader-group-headers=X-Remote-Group',
    '--requestheader-extra-headers-prefix=X-Remote-Extra-',
    `--proxy-client-cert-file=${key('front-proxy-client.crt')}`,
    `--proxy-client-key-file=${key('front-proxy-client.key')}`,
  ]);
  const adminConfig = join(dir, 'super-admin.conf');
  const ready = ['--kubeconfig', adminConfig, 'get', '--raw', '/readyz'];
  const readiness = () =>
    execute('kubectl', ready).then(
      ({ stdout }) => stdout,
      ({ message }) => message,
    );
  // The other parts end if they wait for it too long.
  await until(readiness, (answer) => answer === 'ok', readyMsMax);
  const kubeconfig = (name: string) => `--kubeconfig=${join(dir, `${name}.conf`)}`;
  // With these flags, a component accepts a Collector's token.
  const checksTokens = [`--authentication-kubeconfig=${adminConfig}`, `--authorization-kubeconfig=${adminConfig}`];
  startDaemon('kube-controller-manager', [
    ...checksTokens,
    kubeconfig('controller-manager'),
    '--leader-elect=false',
    '--use-service-account-credentials',
    `--root-ca-file=${key('ca.crt')}`,
    `--service-account-private-key-file=${key('sa.key')}`,
    // Autoscalers count new pods after seconds instead of minutes.
    '--horizontal-pod-autoscaler-cpu-initialization-period=10s',
    '--horizontal-pod-autoscaler-initial-readiness-delay=10s',
  ]);
  startDaemon('kube-scheduler', [...checksTokens, kubeconfig('scheduler'), '--leader-elect=false']);
  const dns = join(dir, 'Corefile');
  await writeFile(
    dns,
    `. {
  bind ${addresses.dns}
  errors
  prometheus ${addresses.dns}:9153
  hosts {
    ${addresses.controlPlane} ${Object.values(routedHosts).join(' ')}
    fallthrough
  }
  kubernetes cluster.local {
    kubeconfig ${adminConfig}
  }
}
`,
  );
  startDaemon('coredns', ['-conf', dns]);
  return { authorityFile: key('ca.crt'), adminConfig, kubeletConfigs };
}

const kubeadmSettings = (nodeName: string, version: string, keys: string): string => `\
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: { advertiseAddress: ${addresses.controlPlane} }
nodeRegistration: { name: ${nodeName} }
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: ${version}
certificatesDir: ${keys}
networking: { serviceSubnet: ${addresses.services} }
`;

async function kubernetesVersion(): Promise<string> {
  const { stdout } = await execute('kube-apiserver', ['--version']);
  return stdout.trim().split(' ').at(-1)!;
}
