/** A place in Azure Blob Storage, from `abfss://CONTAINER@ACCOUNT.dfs.core.windows.net/PATH`. Iceberg's engines know this form. */
export interface AzureUrl {
  readonly container: string;
  readonly account: string;
  /** `core.windows.net`, or the domain of a national cloud. */
  readonly domain: string;
  readonly path: string;
}

const pattern =
  /^(?:abfs|wasb)s?:\/\/([a-z0-9][a-z0-9-]{2,62})@([a-z0-9]{3,24})\.(?:dfs|blob)\.([a-z0-9.-]+)(?:\/(.*))?$/;

/** Also takes the schemes `abfs`, `wasb` and `wasbs`. Undefined for any other text. */
export function parseAzureUrl(url: string): AzureUrl | undefined {
  const [, container, account, domain, path = ''] = pattern.exec(url) ?? [];
  return container && account && domain ? { container, account, domain, path } : undefined;
}

/** The form that is written into Iceberg's metadata. */
export const formatAzureUrl = ({ container, account, domain, path }: AzureUrl): string =>
  `abfss://${container}@${account}.dfs.${domain}/${path}`;
