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

/** A response to a list request, unchecked. https://kubernetes.io/docs/reference/using-api/api-concepts/ */
type Page =
  | {
      readonly items?: readonly RuleObject[];
      readonly metadata?: { readonly resourceVersion?: string; readonly continue?: string };
    }
  | undefined;

const resource = { group: 'monitoring.coreos.com', version: 'v1', plural: 'prometheusrules' };
const listMsMax = 60_000;
const pageObjectsMax = 100;
const pagesMax = 1000;
/** The status for a version that the API has forgotten. It is normal, and calls for a new list. */
const gone = 410;
const remedies: Readonly<Record<number, string>> = {
  401: 'it rejects the credentials',
  403: 'allow the runner to list and watch prometheusrules',
  404: 'install the CustomResourceDefinition of PrometheusRule',
};

const statusOf = (error: unknown): number | undefined =>
  error instanceof ApiException ? error.code : (error as { statusCode?: number }).statusCode;

function explained(error: unknown): Error {
  const status = statusOf(error);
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

  /**
   * If the library ends the watch because it was quiet, this resolves with the version from which to continue. Bookmarks
   * keep that version recent: the API remembers only the last few minutes.
   */
  async function watchOnce(from: string, signal: AbortSignal): Promise<string | undefined> {
    const { promise, resolve, reject } = Promise.withResolvers<string | undefined>();
    let resourceVersion = from;
    const onEvent = (type: string, object: Partial<RuleObject> | undefined) => {
      if (type === 'BOOKMARK') resourceVersion = object?.metadata?.resourceVersion ?? resourceVersion;
      else resolve(undefined);
    };
    const onEnd = (error?: Error | null) => {
      if (!error || statusOf(error) === gone) resolve(undefined);
      else if (error.name === 'TimeoutError') resolve(resourceVersion);
      else reject(explained(error));
    };
    const query = { resourceVersion, labelSelector, allowWatchBookmarks: true };
    const watching = new Watch(config).watch(path, query, onEvent, onEnd);
    watching.catch(onEnd);
    try {
      return await Promise.race([promise, aborted(signal).then(() => undefined)]);
    } finally {
      watching.then((watch) => watch.abort(), onEnd);
    }
  }

  async function listPage(paging: { readonly limit?: number; readonly _continue?: string }): Promise<Page> {
    return within(listMsMax, 'the list of PrometheusRule objects', () =>
      namespace === '*'
        ? client.listClusterCustomObject({ ...request, ...paging })
        : client.listNamespacedCustomObject({ ...request, ...paging, namespace }),
    );
  }

  /** All pages are of one version. If that expires before the last page, everything is listed in one response. */
  async function listPages(): Promise<Page[]> {
    const pages = [await listPage({ limit: pageObjectsMax })];
    try {
      for (
        let next = pages[0]?.metadata?.continue;
        next && pages.length < pagesMax;
        next = pages.at(-1)?.metadata?.continue
      )
        pages.push(await listPage({ limit: pageObjectsMax, _continue: next }));
      return pages;
    } catch (error) {
      if (statusOf(error) !== gone) throw error;
      return [await listPage({})];
    }
  }

  return {
    /** All objects as they are now. */
    async list(): Promise<{ items: readonly RuleObject[]; resourceVersion: string }> {
      const pages = await listPages().catch((error) => Promise.reject(explained(error)));
      // A proxy's response or a part of the list must not pass for all of it, which deletes rules.
      if (!pages.every((page) => Array.isArray(page?.items) && page.metadata?.resourceVersion))
        throw new Error('the response of the Kubernetes API is not a list of objects');
      const last = pages.at(-1)!.metadata!;
      if (last.continue) throw new Error(`the list of PrometheusRule objects has more than ${pages.length} pages`);
      return { items: pages.flatMap((page) => page!.items!), resourceVersion: last.resourceVersion! };
    },
    /** Resolves when objects may have changed since a list, or when the signal aborts. */
    async changed(resourceVersion: string, signal: AbortSignal): Promise<void> {
      for (let from: string | undefined = resourceVersion; from !== undefined; ) from = await watchOnce(from, signal);
    },
  };
}
