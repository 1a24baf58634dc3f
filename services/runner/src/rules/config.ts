import { defineConfig, path, z } from '@signaldb/runtime';
import { kubernetesNamespaces, kubernetesTenants } from '../sources/settings.ts';
import { credentialsProblem } from './credentials.ts';

/** The messages don't repeat the value, because a URL may contain a password or a token. */
const httpUrl = (pattern: RegExp, example: string) =>
  z.string().refine((text) => pattern.test(text) && URL.canParse(text), `expected a URL such as ${example}`);

const receiverUrl = (pattern: RegExp, example: string) =>
  httpUrl(pattern, example).superRefine((text, context) => {
    const message = credentialsProblem(text);
    if (message) context.addIssue({ code: 'custom', message });
  });

/** The settings of rules, which the runner evaluates. */
export const rulesConfig = defineConfig({
  files: z
    .array(path())
    .default([])
    .describe('Rule files, directories of them, or patterns such as rules/*.yml. They are read again when they change'),
  kubernetesNamespaces: kubernetesNamespaces().describe(
    'The namespaces whose PrometheusRule objects are loaded, or * for all. Empty: none',
  ),
  kubernetesSelector: z
    .string()
    .optional()
    .describe('A label selector for PrometheusRule objects, such as role=alert-rules'),
  kubernetesSkipEvaluated: z
    .boolean()
    .default(false)
    .describe('Leaves out the PrometheusRule objects that a running Prometheus or ThanosRuler of the cluster selects'),
  kubernetesTenants: kubernetesTenants(),
  kubeconfig: path()
    .optional()
    .describe('A kubeconfig file for reading PrometheusRule objects. Default: the pod’s service account'),
  alertmanagers: z
    .array(receiverUrl(/^https?:\/\//i, 'http://alertmanager:9093'))
    .default([])
    .meta({ secret: true })
    .describe(
      'URLs of Alertmanagers. Each gets all alerts. A URL may end with #bearer_token=TOKEN, #bearer_token_file=PATH, #header=NAME:VALUE or #header_file=NAME:PATH, joined by &',
    ),
  webhooks: z
    .array(receiverUrl(/^(slack\+)?https?:\/\//i, 'https://example.org/hook'))
    .default([])
    .meta({ secret: true })
    .describe(
      'URLs that are notified without an Alertmanager. Those of hooks.slack.com, and those with slack+ in front, get Slack’s format. Tokens and headers are given as for Alertmanagers, and so is #alerts_per_message=N',
    ),
  heartbeatUrl: receiverUrl(/^https?:\/\//i, 'https://example.org/ping')
    .optional()
    .meta({ secret: true })
    .describe(
      'The URL of a service that notifies you when it isn’t called. It is called every 30 s while the alert Watchdog with the label heartbeat=signaldb fires',
    ),
  proxyUrl: httpUrl(/^https?:\/\/(?:[^/?#%\s]|%[0-7][\da-f])+\/?$/i, 'http://user:password@proxy:3128')
    .optional()
    .meta({ secret: true })
    .describe('The HTTP proxy for all receivers and the heartbeat'),
  noProxy: z
    .array(z.string().regex(/^(?:(?:\*?\.)?[\w-][\w.-]*|\[[\da-f:]+\])$/i, 'expected a host or domain without a port'))
    .default(['localhost', '127.0.0.1', 'svc', 'cluster.local'])
    .describe('The hosts and domains that are reached without rules.proxyUrl'),
  repeatIntervalMs: z
    .number()
    .int()
    .min(1000)
    .default(4 * 3_600_000)
    .describe('How often webhooks are reminded of an alert that is still firing'),
  externalUrl: httpUrl(/^https?:\/\/[^?#]+$/i, 'https://signaldb.example.org')
    .optional()
    .describe('The console’s URL in the links of alerts. Default: localhost, with the router’s port'),
  externalLabels: z
    .record(z.string().min(1), z.string())
    .default({})
    .describe('Labels that are added to every notification, unless the alert has them'),
  intervalMs: z.number().int().min(1000).default(60_000).describe('The interval of groups that set none'),
  queryOffsetMs: z
    .number()
    .int()
    .min(0)
    .optional()
    .describe(
      'The query_offset of groups that set none. Default: 45s for groups that could miss late logs, spans or rows, otherwise 0',
    ),
  senderBackoffMsMax: z
    .number()
    .int()
    .min(0)
    .max(300_000)
    .default(300_000)
    .describe(
      'The longest time between two attempts of your senders. Rules wait at most this long after an outage, or while all senders are silent',
    ),
  removalGraceMs: z
    .number()
    .int()
    .min(0)
    .max(120_000)
    .default(45_000)
    .describe('How long the alerts of a removed rule wait for its return, before they are reported as resolved'),
  queryTimeoutMs: z.number().int().min(1).default(120_000).describe('The time limit of a rule’s query'),
  queriesAtOnce: z
    .number()
    .int()
    .min(1)
    .default(2)
    .describe('How many fast SQL rules of one tenant or team a runner runs at once, and how many slow ones'),
  seriesMax: z
    .number()
    .int()
    .min(1)
    .default(500_000)
    .describe('The most series that the rules of one tenant write, on each runner'),
  alertsMax: z.number().int().min(1).default(10_000).describe('The most pending and firing alerts of one rule'),
});

export type RulesConfig = z.output<typeof rulesConfig>;
