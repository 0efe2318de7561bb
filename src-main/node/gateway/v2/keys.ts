import type { IncomingMessage, ServerResponse } from 'node:http';
import { succeeds } from '#base/or-else.ts';
import { HalfRequests } from '../../rpc/h2/half-requests.ts';
import { readBody } from '../body.ts';
import type { CurrentPrincipal, V2Access } from './access.ts';
import type { V2History, Waiter } from './history.ts';
import { listWait, noteChange } from './records.ts';
import { allows, reply, replyWithListing } from './reply.ts';
import { Fields, nodePath, parseRequest, type V2Read } from './request.ts';
import type { V2Backend, V2Store } from './store.ts';

const METHODS = ['HEAD', 'GET', 'PUT', 'POST', 'DELETE'];
const FORM = /^application\/x-www-form-urlencoded\b/i;
/** The limit of Go's form parser, which etcd uses. */
const MAX_FORM_BYTES = 10 * 1024 * 1024;
/** The memory limit for all incomplete forms together. */
const MAX_HALF_FORM_BYTES = 64 * 1024 * 1024;
/** A streaming watch is closed when its client has this much unread data. */
const MAX_UNREAD_BYTES = 4 * 1024 * 1024;

export interface V2KeysDeps {
  readonly backend: V2Backend;
  readonly access: V2Access;
  readonly store: V2Store;
  readonly history: V2History;
}

/** Serves `/v2/keys`. */
export class V2Keys {
  readonly #deps: V2KeysDeps;
  readonly #half = new HalfRequests(MAX_HALF_FORM_BYTES);

  constructor(deps: V2KeysDeps) {
    this.#deps = deps;
  }

  /** Throws V2Error, NodeError, and RpcError for a form that is too large. */
  async handle(
    pathname: string,
    query: string,
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> {
    const { method = '' } = request;
    if (!allows(method, METHODS, response)) return;
    const { backend, access, store } = this.#deps;
    const fields = new Fields(await this.#form(request), query);
    const { read, change, isBrief } = parseRequest(method, nodePath(pathname), fields, Date.now());
    const isPlainRead = change === undefined && !read.wait;
    if (!isPlainRead && backend.catchUp?.isDone === false) await backend.linearizableRead();
    const principal = await access.admit(request, change === undefined ? 'read' : 'write');
    // As in etcd, `quorum` overrides `wait`.
    if (read.wait && !read.quorum) return this.#wait(read, principal, request, response);
    const result = change === undefined ? store.read(read) : store.change(change, principal());
    // A quorum read, and an error that quotes a key, can come from a newer state than the one that admitted the caller.
    const { event, index } = await result.catch((error: unknown) => {
      principal();
      throw error;
    });
    if (change === undefined) principal();
    else noteChange(backend, response, { event, index });
    this.#setIndexHeaders(response, index);
    const { action, node, prevNode } = event;
    if (action === 'get' && node.nodes !== undefined) return replyWithListing(response, node);
    const isNew = action === 'create' || (action === 'set' && prevNode === undefined);
    const body =
      isBrief && change !== undefined && 'value' in change
        ? { action }
        : { action, node, prevNode };
    reply(response, isNew ? 201 : 200, body);
  }

  /** Reads the body only if it is a form in a PUT or POST, as etcd does. */
  async #form(request: IncomingMessage): Promise<string> {
    const { method, headers } = request;
    if (method !== 'PUT' && method !== 'POST') return '';
    if (!FORM.test(headers['content-type'] ?? '')) return '';
    return (await readBody(request, MAX_FORM_BYTES, this.#half)).toString();
  }

  /** Sends the headers immediately, and each event as it occurs. */
  #wait(
    read: V2Read,
    principal: CurrentPrincipal,
    request: IncomingMessage,
    response: ServerResponse,
  ): void {
    const { history, backend } = this.#deps;
    const { path, recursive, waitIndex, stream } = read;
    let events = 0;
    const take = (line: string): boolean => {
      if (!isAllowed(principal)) return false;
      response.write(line);
      events++;
      return stream && response.writableLength <= MAX_UNREAD_BYTES;
    };
    const since = history.since(waitIndex);
    const waiter: Waiter = { path, recursive, take, end: () => response.end() };
    this.#setIndexHeaders(response, backend.state.revision);
    response.setHeader('content-type', 'application/json');
    listWait(backend, read, request, response, () => events);
    history.wait(waiter, since);
    response.once('close', () => history.leave(waiter));
    request.socket.setTimeout(0);
    response.flushHeaders();
  }

  #setIndexHeaders(response: ServerResponse, index: number): void {
    const { commitIndex, raftTerm } = this.#deps.backend.status();
    response.setHeader('x-etcd-index', index);
    response.setHeader('x-raft-index', commitIndex);
    response.setHeader('x-raft-term', raftTerm);
  }
}

/** Rechecks the permission, which may have been revoked. */
function isAllowed(principal: CurrentPrincipal): boolean {
  return succeeds(principal);
}
