import type { IncomingMessage, ServerResponse } from 'node:http';
import { respond } from '../respond.ts';
import { allows, reply } from './reply.ts';

const ROOT = { role: 'root', permissions: { kv: { read: ['/*'], write: ['/*'] } } };
const REFUSAL =
  'only v3 users and roles are supported: manage them with ETCDCTL_API=3 etcdctl, or in the app';

/**
 * Serves `/v2/auth`; `path` is the rest of the URL. While authentication is disabled, reads get the responses of an
 * etcd without v2 users, which clients probe for.
 */
export function handleAuth(
  path: string,
  isEnabled: boolean,
  request: IncomingMessage,
  response: ServerResponse,
): void {
  const [, kind, name = ''] = /^(enable$|users|roles)(?:\/(.*))?$/.exec(path) ?? [];
  if (kind === undefined) {
    respond(response, 404, '404 page not found\n');
    return;
  }
  const isList = kind !== 'enable' && name === '';
  if (!allows(request.method, isList ? ['GET'] : ['GET', 'PUT', 'DELETE'], response)) return;
  const isRead = request.method === 'GET';
  if (isRead && kind === 'enable') reply(response, 200, { enabled: isEnabled });
  else if (!isRead || isEnabled) reply(response, 403, { message: REFUSAL });
  else if (isList) reply(response, 200, kind === 'users' ? { users: null } : { roles: [ROOT] });
  else if (kind === 'roles' && name === ROOT.role) reply(response, 200, ROOT);
  else {
    const what = kind === 'users' ? 'User' : 'Role';
    reply(response, 404, { message: `auth: ${what} ${name} does not exist.` });
  }
}
