/**
 * Lets the command of `raftdeck run` control its cluster from any language: a POST to $RAFTDECK_RUN_URL/NAME triggers a
 * failure, acts on a node, or calls `happened`, `heal` or `reset`. The URL contains a secret, because these calls bypass etcd's authentication.
 */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { CodedError, errorMessage, hasCode } from '#base/errors.ts';
import { NODE_ACTIONS } from '#contract/raft/failures.ts';
import { failuresMessage } from '#messages/failures.ts';
import type { Cluster, ClusterNode, Failure, FailureResult } from '../../testing/api.d.ts';

export const CONTROL_VARIABLE = 'RAFTDECK_RUN_URL';

export type Query = Record<string, string | undefined>;

/** Returns the URL. */
export function serveControl(cluster: Cluster): Promise<string> {
  const triggered: FailureResult[] = [];
  return serveCommands((name, query) => perform(cluster, triggered, name, query));
}

/** Sends a command to the URL of `serveCommands`. Returns undefined if its process has exited. */
export async function callControl<Result>(
  url: string,
  name: string,
  query: Record<string, string>,
): Promise<Result | undefined> {
  const call = request(`${url}/${name}?${new URLSearchParams(query)}`, { method: 'POST' });
  const [response] = (await once(call.end(), 'response').catch(() => [])) as IncomingMessage[];
  if (response === undefined) return undefined;
  const body = (await json(response)) as Result & {
    error?: string;
    hint?: string;
    needsLogin?: true;
  };
  const code = body.needsLogin ? 'Unauthenticated' : 'Failed';
  if (body.error !== undefined) throw new CodedError(code, body.error, { hint: body.hint });
  return body;
}

/** Returns the URL. The server does not keep the process running. */
export async function serveCommands(
  handle: (name: string, query: Query) => Promise<unknown>,
): Promise<string> {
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
      send(200, await handle(name, Object.fromEntries(searchParams)));
    } catch (error) {
      const hint = error instanceof CodedError ? error.hint : undefined;
      const needsLogin = hasCode(error, 'Unauthenticated') || undefined;
      send(400, { error: errorMessage(error), hint, needsLogin });
    }
  });
  server.on('connection', (socket) => socket.unref());
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}${root}`;
}

/** `triggered` holds the failures since the last heal or reset. */
async function perform(
  cluster: Cluster,
  triggered: FailureResult[],
  name: string,
  query: Query,
): Promise<unknown> {
  const action = NODE_ACTIONS.find((one) => one === name);
  if (action !== undefined || (name === 'heal' && query.node !== undefined)) {
    const node = await nodeNamed(cluster, query.node ?? '');
    await node[action ?? 'heal']();
    return { node: node.name };
  }
  if (name === 'reset' || name === 'heal') {
    triggered.length = 0;
    return cluster[name]();
  }
  if (name === 'happened') {
    if (triggered.length === 0) throw new CodedError('NotFound', failuresMessage('nothingArmed'));
    const timeoutMs = query.timeoutMs === undefined ? undefined : Number(query.timeoutMs);
    await Promise.all(triggered.map((failure) => failure.happened({ timeoutMs })));
    return { count: triggered.length };
  }
  const result = await cluster.fail(name as Failure, query);
  triggered.push(result);
  return result;
}

async function nodeNamed(cluster: Cluster, name: string): Promise<ClusterNode> {
  if (name === 'leader') return cluster.leader();
  const node = cluster.nodes.find((one) => one.name === name);
  if (node !== undefined) return node;
  const names = ['leader', ...cluster.nodes.map((one) => one.name)].join(', ');
  throw new CodedError('NotFound', failuresMessage('unknownNode', { name, names }));
}
