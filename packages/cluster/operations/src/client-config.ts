import { ClusterKey, type OwnCertificate, ownCertificate } from '@signaldb/cluster';
import {
  authConfig,
  commonConfig,
  defineConfig,
  loadTlsMaterial,
  path,
  readAuthorities,
  secret,
  tlsConfig,
  z,
} from '@signaldb/runtime';
import { keyFile, readOwnClusterKey } from './own-cluster-key.ts';

/** Settings of a command that calls a server. */
export const clientConfig = {
  ...commonConfig,
  token: secret().optional().describe('Token from the authentication file. Also SIGNALDB_TOKEN or --token-file FILE'),
  user: z.string().optional().describe('User from the authentication file'),
  password: secret().optional().describe('The user’s password. Also SIGNALDB_PASSWORD or --password-file FILE'),
  dataDir: path()
    .default('./data')
    .describe('Data directory of the single process, which may contain the cluster’s key'),
  auth: authConfig,
  tls: defineConfig({
    ...tlsConfig.shape,
    caFile: path()
      .optional()
      .describe('Authorities that signed the server’s certificate (PEM), if the system doesn’t know them'),
  }),
};

export type ClientConfig = z.output<ReturnType<typeof defineConfig<typeof clientConfig>>>;

/** What a command sends to show who it is. */
export interface Credentials {
  /** Gives the header `authorization`, in the form that the clients of a cluster take. */
  readonly key: ClusterKey;
  /** Their origin, for error messages. Undefined if there are none. */
  readonly source: string | undefined;
}

/** The credentials of an account, if any are given, or else the cluster's key. */
export function credentialsOf(config: ClientConfig): Credentials {
  const { token, user, password } = config;
  if (token && user) throw new Error('Give either --token or --user, not both.');
  if (token) return tokenCredentials(token);
  if (user === undefined && password === undefined) return clusterCredentials(config);
  // As with curl, the name may be followed by the password.
  const pair = password === undefined ? user : user && `${user}:${password}`;
  if (!pair?.includes(':')) throw new Error('--user and --password belong together: give both.');
  const key = new AccountHeader(`Basic ${Buffer.from(pair).toString('base64')}`);
  return { key, source: `the password of "${pair.split(':', 1)[0]}"` };
}

export function tokenCredentials(token: string): Credentials {
  if (!/^[\x20-\x7e]+$/.test(token)) throw new Error('The token has a line break or a character that is not ASCII.');
  return { key: new AccountHeader(`Bearer ${token.replace(/^Bearer /i, '')}`), source: 'the token' };
}

/** The configured cluster key, or that in the data folder of the single process. */
export function clusterCredentials({ auth, dataDir }: ClientConfig): Credentials {
  if (auth.clusterKey !== undefined) return { key: new ClusterKey(auth.clusterKey), source: 'auth.clusterKey' };
  const own = readOwnClusterKey(dataDir);
  return { key: new ClusterKey(own), source: own === undefined ? undefined : `the key in ${keyFile(dataDir)}` };
}

/** The error for a server that answered 401 or UNAUTHENTICATED. */
export function notAuthenticated({ source }: Credentials): Error {
  const ways =
    'Give --token, or --user and --password, or the cluster’s key: --data-dir of the single process, or SIGNALDB_AUTH_CLUSTER_KEY.';
  return new Error(`The server ${source ? `does not accept ${source}` : 'requires credentials'}. ${ways}`);
}

/** TLS options for a client. Unlike a service, a command may have authorities without a certificate of its own. */
export function clientTls({ tls }: ClientConfig): { readonly tls?: Partial<OwnCertificate> } {
  if (tls.certFile || tls.keyFile) return ownCertificate(loadTlsMaterial(tls));
  return tls.caFile ? { tls: { ca: readAuthorities(tls.caFile) } } : {};
}

class AccountHeader extends ClusterKey {
  readonly #header: string;

  constructor(header: string) {
    super();
    this.#header = header;
  }

  override authorization(): string {
    return this.#header;
  }
}
