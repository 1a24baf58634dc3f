import type { IncomingHttpHeaders } from 'node:http';
import { type Access, challenge, credentialHeaders, sourceOfRequest } from '@signaldb/access';
import { GrpcError, type Metadata, Status } from '@signaldb/grpc';
import type { FastifyInstance } from 'fastify';

export const tokenPath = '/v1/oauth/tokens';

const tokenExchange = 'urn:ietf:params:oauth:grant-type:token-exchange';

/**
 * `POST /v1/oauth/tokens`: OAuth2's client credentials for a bearer token, as Iceberg's clients ask with `credential=user:password`, and a new token
 * for an old one. The Java library exchanges its token before it expires, and has no other way to go on. If it is too late for that, for example after
 * the machine was suspended, it sends the name and password beside the expired token.
 * https://www.rfc-editor.org/rfc/rfc6749#section-4.4, https://www.rfc-editor.org/rfc/rfc8693
 */
export function addTokenEndpoint(server: FastifyInstance, access: Access): void {
  server.post(tokenPath, async (request, reply) => {
    const form = new URLSearchParams(typeof request.body === 'string' ? request.body : '');
    const reject = (code: number, error: string, description: string) =>
      reply.code(code).header('cache-control', 'no-store').send({ error, error_description: description });
    const grant = form.get('grant_type');
    if (grant !== 'client_credentials' && grant !== tokenExchange)
      return reject(400, 'unsupported_grant_type', `the grant_type has to be client_credentials or ${tokenExchange}`);
    const isRenewal = grant === tokenExchange && !hasPassword(request.headers);
    try {
      const { token, expires } = isRenewal
        ? await access.renew(form.get('subject_token') ?? '')
        : await access.issue(
            await access.admit(passwordIn(form, request.headers), undefined, sourceOfRequest(request.raw)),
          );
      return reply.header('cache-control', 'no-store').send({
        access_token: token,
        token_type: 'bearer',
        ...(expires && { expires_in: Math.floor((expires.getTime() - access.clusterKey.now()) / 1000) }),
        issued_token_type: 'urn:ietf:params:oauth:token-type:access_token',
      });
    } catch (error) {
      if (!(error instanceof GrpcError)) throw error;
      if (error.code === Status.UNAVAILABLE) return reject(503, 'temporarily_unavailable', error.details);
      reply.header('www-authenticate', challenge);
      const isClient = access.required && !isRenewal;
      return reject(isClient ? 401 : 400, isClient ? 'invalid_client' : 'invalid_request', error.details);
    }
  });
}

const hasPassword = ({ authorization = '' }: IncomingHttpHeaders): boolean => /^basic /i.test(authorization);

/**
 * The name and password of the form, or else of the header. No other credentials count: a token could have the name of
 * a user who has more rights.
 */
function passwordIn(form: URLSearchParams, headers: IncomingHttpHeaders): Metadata {
  const [user, password] = [form.get('client_id'), form.get('client_secret')];
  if (user !== null && password !== null)
    return credentialHeaders({ authorization: `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}` });
  return credentialHeaders(hasPassword(headers) ? { authorization: headers.authorization } : {});
}
