/**
 * Lets the command of `raftdeck run` control its cluster from any language: a POST to $RAFTDECK_RUN_URL/NAME triggers a
 * failure, `heal` or `reset`. The URL contains a secret, because these calls bypass etcd's authentication.
 */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { CodedError, errorMessage } from '../../base/errors.ts';
import type { Cluster, Failure } from '../testing/api.d.ts';

export const CONTROL_VARIABLE = 'RAFTDECK_RUN_URL';

/** Returns the URL. The server does not keep the process running. */
export async function serveControl(cluster: Cluster): Promise<string> {
  const root = `/${randomUUID()}`;
  const server = createServer(async ({ method, url = '' }, response) => {
    const send = (status: number, body: unknown) =>
      void response
        .writeHead(status, { 'content-type': 'application/json' })
        .end(`${JSON.stringify(body ?? {})}\n`);
    if (!url.startsWith(`${root}/`)) return send(404, { error: 'not found' });
    if (method !== 'POST') return send(405, { error: 'use POST' });
    try {
      const { pathname, searchParams } = new URL(url, 'http://127.0.0.1');
      const name = pathname.slice(root.length + 1);
      if (name === 'reset' || name === 'heal') return send(200, await cluster[name]());
      const prefix = searchParams.get('prefix') ?? undefined;
      const lease = searchParams.get('lease') ?? undefined;
      send(200, await cluster.fail(name as Failure, { prefix, lease }));
    } catch (error) {
      const hint = error instanceof CodedError ? error.hint : undefined;
      send(400, { error: errorMessage(error), hint });
    }
  });
  server.on('connection', (socket) => socket.unref());
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}${root}`;
}
