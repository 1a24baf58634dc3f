/** The pod in which the runner runs. */
export interface OwnPod {
  readonly name: string;
  readonly uid: string;
  readonly namespace: string;
  readonly ip: string;
  /** Tells installations in one namespace apart. */
  readonly release: string;
}

/** Reads the variables that the Helm chart sets if workloads are on. Undefined elsewhere. */
export function ownPod(env: NodeJS.ProcessEnv = process.env): OwnPod | undefined {
  const { RUNNER_POD_NAME: name, RUNNER_POD_UID: uid, RUNNER_POD_NAMESPACE: namespace, RUNNER_POD_IP: ip } = env;
  return name && uid && namespace && ip
    ? { name, uid, namespace, ip, release: env.RUNNER_RELEASE ?? 'signaldb' }
    : undefined;
}
