// Signatures for requests that others send to the same S3 service, so that they need no keys of their own.
import { signAws } from './aws-signature.ts';
import { checkKey, checkPrefix } from './keys.ts';
import { ObjectStoreError } from './object-store.ts';
import type { RequestSigner } from './request-signer.ts';
import type { S3Credentials } from './s3-credentials.ts';
import { awsHost, regionalEndpoint } from './s3-providers.ts';
import { createKeyIssuer, tokenServiceOf } from './temporary-keys.ts';

export interface S3SignerOptions {
  readonly endpoint: URL;
  readonly region: string;
  readonly pathStyle: boolean;
  readonly bucket: string;
  /** Ends with a slash, or is empty. */
  readonly prefix: string;
  readonly credentials: () => Promise<S3Credentials>;
  /** The role whose temporary keys clients get. Default: none get keys. */
  readonly clientRole?: string | undefined;
  /** The service that issues them. Default: that of AWS, or the S3 service itself if it isn't AWS. */
  readonly tokenEndpoint?: string | undefined;
}

/** Parameters of requests that read an object or a list of objects. Others ask for rights, versions or uploads. */
const readParameters = /^(x-id|partNumber|response-[a-z-]+)$/;
const listParameters =
  /^(x-id|list-type|prefix|delimiter|max-keys|continuation-token|start-after|encoding-type|fetch-owner)$/;

export function createS3Signer(options: S3SignerOptions): RequestSigner {
  const { region, pathStyle, bucket, prefix, credentials } = options;
  const isAws = options.endpoint.hostname === awsHost;
  const endpoint = regionalEndpoint(options.endpoint, region);
  const tokenService = options.tokenEndpoint ?? tokenServiceOf(endpoint, region);
  const issue =
    options.clientRole &&
    createKeyIssuer({ endpoint: new URL(tokenService), region, role: options.clientRole, bucket, credentials });
  const hosts = isAws ? [endpoint.host, awsHost] : [endpoint.host];

  /** The name of the object in the bucket; empty for the bucket itself. */
  function nameIn({ host, pathname }: URL): string {
    const path = decodeURIComponent(pathname);
    if (hosts.includes(host) && (path === `/${bucket}` || path.startsWith(`/${bucket}/`)))
      return path.slice(bucket.length + 2);
    if (!pathStyle && hosts.some((own) => host === `${bucket}.${own}`)) return path.slice(1);
    throw refused(`it isn't for the bucket ${bucket} at ${endpoint.origin}`);
  }

  function expectRead(method: string, url: URL, keyPrefix: string): void {
    const name = nameIn(url);
    const parameters = [...url.searchParams.keys()];
    const isList = name === '';
    if (!(method === 'GET' || (method === 'HEAD' && !isList))) throw refused(`${method} isn't signed, only reading`);
    const unknown = parameters.find((parameter) => !(isList ? listParameters : readParameters).test(parameter));
    if (unknown !== undefined || new Set(parameters).size < parameters.length)
      throw refused(`the parameter ${unknown ?? 'of the same name'} isn't allowed`);
    const wanted = isList ? checkPrefix(url.searchParams.get('prefix') ?? '') : checkKey(name);
    if (!wanted.startsWith(prefix + keyPrefix)) throw refused(`it isn't about objects below ${prefix}${keyPrefix}`);
  }

  return {
    endpoint: endpoint.origin,
    region,
    pathStyle,
    ...(issue && {
      async issueKeys(uri: string, keyPrefix: string, rights: { readonly write: boolean }) {
        const name = uri.replace(/^s3[an]?:\/\/[^/]*\//, '');
        if (!name.startsWith(prefix + keyPrefix)) throw refused(`${uri} isn't below ${prefix}${keyPrefix}`);
        return issue(`${checkKey(name)}/`, rights);
      },
    }),
    async signRead({ method, uri, headers }, keyPrefix) {
      let url: URL;
      try {
        url = new URL(uri);
        expectRead(method, url, keyPrefix);
      } catch (error) {
        throw error instanceof ObjectStoreError && error.code === 'ACCESS_DENIED' ? error : refused(String(error));
      }
      // S3 wants all of its own headers to be signed.
      const own = Object.entries(headers).map(([name, values]) => [name.toLowerCase(), values.join(',')] as const);
      const given = Object.fromEntries(own.filter(([name]) => name.startsWith('x-amz-')));
      const signed = signAws({ method, url, headers: given }, await credentials(), {
        region,
        nowMs: Date.now(),
        service: 's3',
      });
      const added = Object.entries(signed).filter(([name]) => !Object.hasOwn(given, name) || name === 'x-amz-date');
      return { uri: url.href, headers: Object.fromEntries(added.map(([name, value]) => [name, [value]])) };
    },
  };
}

const refused = (why: string) => new ObjectStoreError('ACCESS_DENIED', `access isn't delegated: ${why}`);
