export interface S3Request {
  readonly method: string;
  readonly uri: string;
  readonly headers: Readonly<Record<string, readonly string[]>>;
}

export interface SignedS3Request {
  /** The request has to be sent to this URI … */
  readonly uri: string;
  /** … with these headers beside its own. */
  readonly headers: Readonly<Record<string, readonly string[]>>;
}

/** Keys that expire. */
export interface TemporaryKeys {
  readonly accessKey: string;
  readonly secretKey: string;
  readonly sessionToken: string;
  /** Milliseconds since 1970. */
  readonly expiresAtMs: number;
}

export interface RequestSigner {
  /** The address of the S3 service, as clients reach it. */
  readonly endpoint: string;
  readonly region: string;
  readonly pathStyle: boolean;
  /**
   * Signs a request that reads or lists objects whose keys begin with a prefix. Throws ObjectStoreError ACCESS_DENIED for any
   * other request.
   */
  signRead(request: S3Request, keyPrefix: string): Promise<SignedS3Request>;
  /**
   * Returns keys for the objects in a folder, to read or also to change them. Absent unless a role is configured for that. Throws
   * ObjectStoreError ACCESS_DENIED if the folder's key doesn't begin with the prefix, or if the token service refuses, and
   * UNAVAILABLE or THROTTLED if that service is away or busy.
   */
  readonly issueKeys?: (uri: string, keyPrefix: string, rights: { readonly write: boolean }) => Promise<TemporaryKeys>;
}
