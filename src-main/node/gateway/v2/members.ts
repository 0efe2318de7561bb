import type { IncomingMessage, ServerResponse } from 'node:http';
import { idToHex } from '#base/bytes.ts';
import { errorMessage } from '#base/errors.ts';
import type { Member } from '#proto/etcd/rpc.ts';
import { grpcError } from '../../api/errors.ts';
import { isNodeError } from '../../errors.ts';
import { HalfRequests } from '../../rpc/h2/half-requests.ts';
import { readBody } from '../body.ts';
import { respond } from '../respond.ts';
import type { V2Access } from './access.ts';
import { allows, reply } from './reply.ts';
import type { V2Backend } from './store.ts';

const METHODS = ['GET', 'POST', 'DELETE', 'PUT'];
const MAX_BODY_BYTES = 64 * 1024;

/** An error without a v2 code, because etcd has codes only for key errors. */
class Refusal extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** Serves `/v2/members` and `/v2/machines`. */
export class V2Members {
  readonly #backend: V2Backend;
  readonly #access: V2Access;
  readonly #half = new HalfRequests(16 * MAX_BODY_BYTES);

  constructor(backend: V2Backend, access: V2Access) {
    this.#backend = backend;
    this.#access = access;
  }

  machines(request: IncomingMessage, response: ServerResponse): void {
    if (!allows(request.method, ['GET', 'HEAD'], response)) return;
    const urls = this.#backend.members().flatMap(({ clientURLs }) => clientURLs);
    respond(response, 200, urls.sort().join(', '));
  }

  /** `name` is what follows `/v2/members/`. */
  async handle(name: string, request: IncomingMessage, response: ServerResponse): Promise<void> {
    await this.#access.admit(request, 'root');
    const { method = '' } = request;
    const isOne = method === 'GET' || method === 'POST' || name !== '';
    if (!allows(isOne ? method : undefined, METHODS, response)) return;
    response.setHeader('x-etcd-cluster-id', idToHex(this.#backend.clusterId));
    try {
      if (method === 'GET') reply(response, 200, this.#read(name));
      else if (method === 'POST') reply(response, 201, await this.#add(request));
      else await this.#change(name, request, response);
    } catch (error) {
      const { status, message } = this.#refusal(error, name);
      reply(response, status, { message });
    }
  }

  #read(name: string): unknown {
    const members = this.#backend.members();
    if (name === '') return { members: members.map(shown) };
    if (name !== 'leader') throw new Refusal(404, 'Not found');
    const { leader } = this.#backend.status();
    const member = members.find(({ ID }) => ID === leader);
    if (member === undefined) throw new Refusal(503, 'During election');
    return shown(member);
  }

  async #add(request: IncomingMessage): Promise<unknown> {
    const urls = await this.#peerUrls(request);
    await this.#confirmRoot(request);
    return shown(await this.#backend.memberAdd(urls, false));
  }

  async #change(name: string, request: IncomingMessage, response: ServerResponse): Promise<void> {
    const id = /^[\da-f]{1,16}$/i.test(name) ? BigInt(`0x${name}`) : undefined;
    if (id === undefined) throw new Refusal(404, `No such member: ${name}`);
    const urls = request.method === 'DELETE' ? undefined : await this.#peerUrls(request);
    await this.#confirmRoot(request);
    if (urls === undefined) await this.#backend.memberRemove(id);
    else await this.#backend.memberUpdate(id, urls);
    response.writeHead(204).end();
  }

  /** Checks the caller against current state. Call it after reading the body, which a client can delay at will. */
  async #confirmRoot(request: IncomingMessage): Promise<void> {
    await this.#backend.linearizableRead();
    await this.#access.admit(request, 'root');
  }

  async #peerUrls(request: IncomingMessage): Promise<string[]> {
    const type = request.headers['content-type']?.split(';')[0]?.trim() ?? '';
    if (type.toLowerCase() !== 'application/json') {
      throw new Refusal(415, `Bad Content-Type ${type}, accept application/json`);
    }
    const body = await readBody(request, MAX_BODY_BYTES, this.#half);
    const urls: unknown = parsed(body)?.peerURLs;
    const areTexts = Array.isArray(urls) && urls.every((url) => typeof url === 'string');
    if (!areTexts) throw new Refusal(400, 'peerURLs must be a list of URLs');
    return urls;
  }

  #refusal(error: unknown, name: string): Refusal {
    if (error instanceof Refusal) return error;
    if (!isNodeError(error)) throw error;
    const { message } = grpcError(error.code);
    switch (error.code) {
      case 'PeerUrlExist':
      case 'MemberExist':
        return new Refusal(409, message);
      case 'MemberBadUrls':
        return new Refusal(400, message);
      case 'MemberNotFound':
        return this.#backend.state.isRemoved(BigInt(`0x${name}`))
          ? new Refusal(410, `Member permanently removed: ${name}`)
          : new Refusal(404, `No such member: ${name}`);
      default:
        return new Refusal(500, message);
    }
  }
}

function shown({ ID, name, peerURLs, clientURLs }: Member): unknown {
  return { id: idToHex(ID), name, peerURLs, clientURLs };
}

function parsed(body: Buffer): { peerURLs?: unknown } | null {
  try {
    return Object(JSON.parse(body.toString()));
  } catch (error) {
    throw new Refusal(400, errorMessage(error));
  }
}
