/** Credentials that sign S3 requests. */
export interface S3Credentials {
  readonly accessKey: string;
  readonly secretKey: string;
  /** Set for temporary credentials. */
  readonly sessionToken?: string | undefined;
}

/** Identifies the credentials that signed a request. */
export type Signer = Pick<S3Credentials, 'accessKey' | 'sessionToken'>;

/** Resolves with credentials that are valid now. `renew` requests new ones, after S3 has refused the last ones. */
export type S3CredentialSource = (options?: { readonly renew?: boolean }) => Promise<S3Credentials>;

export interface AwsCredentialsOptions {
  /** The region of the token service (STS), unless `AWS_REGION` is set. */
  readonly region: string;
  /** Called when credentials can't be renewed while the old ones are still valid. */
  readonly warn?: ((message: string) => void) | undefined;
}

/**
 * Finds credentials in the same places and order as the AWS tools: the variables `AWS_ACCESS_KEY_ID`,
 * `AWS_SECRET_ACCESS_KEY` and `AWS_SESSION_TOKEN`; the shared configuration files; a web identity token (IAM roles for
 * service accounts); the metadata service of the container (ECS, EKS Pod Identity) or of the machine (EC2). Temporary
 * credentials are renewed before they expire.
 */
export function awsCredentials({ region, warn = () => {} }: AwsCredentialsOptions): S3CredentialSource {
  const silent = () => {};
  const logger = { trace: silent, debug: silent, info: silent, warn, error: warn };
  // The SDK is loaded on first use, because loading takes time and installations with fixed keys don't need it.
  let loading: Promise<ReturnType<typeof import('@aws-sdk/credential-provider-node').defaultProvider>> | undefined;
  return async ({ renew = false } = {}) => {
    loading ??= import('@aws-sdk/credential-provider-node').then(({ defaultProvider }) =>
      // Files are read anew with each renewal: another program may keep temporary credentials in them.
      // The store repeats failed calls itself, within their time limit, so the SDK doesn't.
      defaultProvider({ clientConfig: { region }, logger, ignoreCache: true, maxRetries: 0 }),
    );
    const provider = await loading;
    const found = await provider({ forceRefresh: renew }).catch((error) => askAgent(error, logger));
    return { accessKey: found.accessKeyId, secretKey: found.secretAccessKey, sessionToken: found.sessionToken };
  };
}

/**
 * If the container's credentials agent fails, the SDK only says that no source had credentials, which sounds permanent.
 * This asks the agent once more, and fails with the HTTP status of its answer, as the SDK does for STS.
 */
async function askAgent(error: Error, logger: Logger) {
  const hasAgent = process.env.AWS_CONTAINER_CREDENTIALS_FULL_URI || process.env.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI;
  if (!hasAgent || !error.message.includes('from any providers')) throw error;
  const { fromHttp } = await import('@aws-sdk/credential-provider-http');
  return fromHttp({ logger, maxRetries: 0 })().catch((cause: Error) => {
    const status = /status: (\d+)$/.exec(cause.message)?.[1];
    const failure = new Error(`the container's credentials agent gave none: ${cause.message}`, { cause });
    throw Object.assign(failure, { $metadata: { httpStatusCode: status === undefined ? undefined : Number(status) } });
  });
}

type Logger = Record<'trace' | 'debug' | 'info' | 'warn' | 'error', (message: string) => void>;
