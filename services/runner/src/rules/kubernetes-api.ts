// Reads PrometheusRule objects. The client library is large, so this file is loaded only if the watch is on.
import { ApiException, CustomObjectsApi, KubeConfig, Watch } from '@kubernetes/client-node';
import { aborted, within } from '@signaldb/runtime/async';

export interface RuleObject {
  readonly metadata: {
    readonly namespace: string;
    readonly name: string;
    readonly resourceVersion: string;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly spec?: unknown;
}

const resource = { group: 'monitoring.coreos.com', version: 'v1', plural: 'prometheusrules' };
const listMsMax = 60_000;
const remedies: Readonly<Record<number, string>> = {
  401: 'it rejects the credentials',
  403: 'allow the runner to list and watch prometheusrules',
  404: 'install the CustomResourceDefinition of PrometheusRule',
};

function explained(error: unknown): Error {
  const status = error instanceof ApiException ? error.code : (error as { statusCode?: number }).statusCode;
  if (status) return new Error(`the Kubernetes API responded with ${status}: ${remedies[status] ?? 'see its log'}`);
  const { message, cause } = error as Error;
  return new Error(`the Kubernetes API is unavailable: ${(cause as Error | undefined)?.message ?? message}`);
}

/** Never the user's default kubeconfig, which may lead to any cluster. */
function configOf(kubeconfig: string | undefined): KubeConfig {
  const config = new KubeConfig();
  if (kubeconfig) {
    try {
      config.loadFromFile(kubeconfig);
    } catch (error) {
      // The message of a syntax error quotes the file, which has credentials.
      const { code = 'invalid content' } = error as NodeJS.ErrnoException;
      throw new Error(`cannot read rules.kubeconfig at ${kubeconfig}: ${code}`);
    }
  } else if (process.env.KUBERNETES_SERVICE_HOST) config.loadFromCluster();
  else throw new Error('this process does not run in Kubernetes; set rules.kubeconfig');
  return config;
}

/** The objects of one namespace, or of all for `*`. @throws Error without a usable configuration */
export function ruleObjectsApi(kubeconfig: string | undefined, namespace: string, labelSelector: string | undefined) {
  const config = configOf(kubeconfig);
  const client = config.makeApiClient(CustomObjectsApi);
  const request = { ...resource, ...(labelSelector && { labelSelector }) };
  const scope = namespace === '*' ? '' : `/namespaces/${namespace}`;
  const path = `/apis/${resource.group}/${resource.version}${scope}/${resource.plural}`;

  /** Resolves with true if the library has ended the watch because it was quiet. */
  async function watchOnce(resourceVersion: string, signal: AbortSignal): Promise<boolean> {
    const { promise, resolve, reject } = Promise.withResolvers<boolean>();
    const onEnd = (error?: Error | null) => {
      if (!error || error.name === 'TimeoutError') resolve(Boolean(error));
      else reject(explained(error));
    };
    const watching = new Watch(config).watch(path, { resourceVersion, labelSelector }, () => resolve(false), onEnd);
    watching.catch(onEnd);
    try {
      return await Promise.race([promise, aborted(signal).then(() => false)]);
    } finally {
      watching.then((watch) => watch.abort(), onEnd);
    }
  }

  return {
    /** All objects as they are now. */
    async list(): Promise<{ items: readonly RuleObject[]; resourceVersion: string }> {
      const list = await within(listMsMax, 'the list of PrometheusRule objects', () =>
        namespace === '*'
          ? client.listClusterCustomObject(request)
          : client.listNamespacedCustomObject({ ...request, namespace }),
      ).catch((error) => Promise.reject(explained(error)));
      // A proxy's response must not pass for an empty list, which deletes rules.
      if (!Array.isArray(list?.items) || !list.metadata?.resourceVersion)
        throw new Error('the response of the Kubernetes API is not a list of objects');
      return { items: list.items, resourceVersion: list.metadata.resourceVersion };
    },
    /** Resolves when objects may have changed since a list, or when the signal aborts. */
    async changed(resourceVersion: string, signal: AbortSignal): Promise<void> {
      while (await watchOnce(resourceVersion, signal));
    },
  };
}
