import { accountOf, isTenant, mayName } from '@signaldb/access';
import type { ClusterKey } from '@signaldb/cluster';
import type { CallContext, SessionError, Sessions, SessionValue } from '@signaldb/flight';
import { createHmacSeal, type TicketSeal } from '@signaldb/flight-sql';
import { GrpcError, Status } from '@signaldb/grpc';

/**
 * The state of a session. It is stored in a signed cookie of the client, so every router of the cluster can continue
 * the session.
 */
export interface Session {
  readonly schema?: string;
}

/** The name that Flight clients expect for a session's cookie. */
const cookieName = 'arrow_flight_session_id';
const lifetimeMs = 24 * 3_600_000;

/**
 * Sessions in cookies, for clients that keep them. JDBC does; ADBC does with
 * `adbc.flight.sql.rpc.with_cookie_middleware`.
 */
export class SessionCookies {
  readonly #seal: () => TicketSeal;

  constructor(clusterKey: ClusterKey) {
    this.#seal = () => createHmacSeal({ key: clusterKey.derive('sessions'), lifetimeMs, nowMs: clusterKey.now });
  }

  /** Reads the session of a call. Undefined if the client has sent none, or an invalid one. */
  read(context: CallContext): Session | undefined {
    const text = cookieOf(context);
    if (text === undefined) return undefined;
    try {
      return JSON.parse(Buffer.from(this.#seal().open(Buffer.from(text, 'base64url'))).toString());
    } catch {
      return undefined;
    }
  }

  /** Sends the session with the answer. */
  write(context: CallContext, session: Session): void {
    const value = Buffer.from(this.#seal().seal(Buffer.from(JSON.stringify(session)))).toString('base64url');
    context.responseHeaders.set('set-cookie', `${cookieName}=${value}`);
  }

  /** Offers an empty session to clients without one. A client that sends it back keeps cookies. */
  offer(context: CallContext): void {
    if (cookieOf(context) === undefined) this.write(context, {});
  }

  end(context: CallContext): void {
    context.responseHeaders.set('set-cookie', `${cookieName}=; Max-Age=0`);
  }
}

/** The options `catalog`, which can't be changed, and `schema`, which is one of the account's tenants. */
export function cookieSessions(options: {
  readonly cookies: SessionCookies;
  readonly catalog: string;
  readonly tenantOf: (context: CallContext) => string;
}): Sessions {
  const { cookies, catalog, tenantOf } = options;
  const setSchema = (wanted: SessionValue, context: CallContext): SessionError | undefined => {
    if (wanted === undefined) {
      cookies.write(context, {});
      return undefined;
    }
    if (typeof wanted !== 'string' || !isTenant(wanted) || !mayName(accountOf(context), wanted)) return 'INVALID_VALUE';
    if (wanted === current(context)) return undefined;
    if (!cookies.read(context))
      throw new GrpcError(
        Status.FAILED_PRECONDITION,
        'the session’s schema is stored in a cookie, but this client keeps no cookies: turn them on in the driver, or name the tenant in the header X-Scope-OrgID',
      );
    cookies.write(context, { schema: wanted });
    return undefined;
  };
  const setOther = (name: string, value: SessionValue): SessionError | undefined => {
    if (name !== 'catalog') return 'INVALID_NAME';
    return value === catalog ? undefined : 'INVALID_VALUE';
  };
  const current = (context: CallContext): string | undefined => {
    try {
      return tenantOf(context);
    } catch {
      return undefined; // An account with several tenants has none until it chooses one.
    }
  };
  return {
    get: async (context) => ({ catalog, schema: current(context) }),
    async set(wanted, context) {
      const errors: Record<string, SessionError> = {};
      for (const [name, value] of Object.entries(wanted)) {
        const error = name === 'schema' ? setSchema(value, context) : setOther(name, value);
        if (error) errors[name] = error;
      }
      return errors;
    },
    async close(context) {
      cookies.end(context);
      return 'CLOSED';
    },
  };
}

function cookieOf({ metadata }: CallContext): string | undefined {
  const pairs = metadata.getAll('cookie').flatMap((header) => header.split(';'));
  const [, value] = pairs.map((pair) => pair.split('=', 2)).find(([name]) => name!.trim() === cookieName) ?? [];
  return value?.trim().replace(/^"(.*)"$/, '$1');
}
