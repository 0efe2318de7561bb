import {
  ClusterService,
  type MemberAddRequest,
  type MemberAddResponse,
  type MemberListResponse,
  type MemberPromoteRequest,
  type MemberPromoteResponse,
  type MemberRemoveRequest,
  type MemberRemoveResponse,
  type MemberUpdateRequest,
  type MemberUpdateResponse,
  type ResponseHeader,
} from '#proto/etcd/rpc.ts';
import { type CallContext, type ServiceImplementation, unary } from '../rpc/service.ts';
import type { Backend } from './backend.ts';
import type { Guard } from './guard.ts';

export function clusterService(backend: Backend, guard: Guard): ServiceImplementation {
  const cluster = new ClusterApi(backend);
  return {
    name: 'etcdserverpb.Cluster',
    methods: [
      unary(
        ClusterService.memberList,
        guard.unary(async () => cluster.list()),
      ),
      unary(
        ClusterService.memberAdd,
        guard.unary((request, context) => cluster.add(request, context)),
      ),
      unary(
        ClusterService.memberRemove,
        guard.unary((request, context) => cluster.remove(request, context)),
      ),
      unary(
        ClusterService.memberUpdate,
        guard.unary((request) => cluster.update(request)),
      ),
      unary(
        ClusterService.memberPromote,
        guard.unary((request, context) => cluster.promote(request, context)),
      ),
    ],
  };
}

class ClusterApi {
  readonly #backend: Backend;

  constructor(backend: Backend) {
    this.#backend = backend;
  }

  /** secured.ts has taken the read barrier if the request is linearizable. */
  list(): MemberListResponse {
    return { header: this.#header(), members: this.#backend.members() };
  }

  async add(
    { peerURLs, isLearner }: MemberAddRequest,
    { signal }: CallContext,
  ): Promise<MemberAddResponse> {
    const member = await this.#backend.memberAdd(peerURLs, isLearner, signal);
    return { header: this.#header(), member, members: this.#backend.members() };
  }

  async remove(
    { ID }: MemberRemoveRequest,
    { signal }: CallContext,
  ): Promise<MemberRemoveResponse> {
    await this.#backend.memberRemove(ID, signal);
    return { header: this.#header(), members: this.#backend.members() };
  }

  async update({ ID, peerURLs }: MemberUpdateRequest): Promise<MemberUpdateResponse> {
    await this.#backend.memberUpdate(ID, peerURLs);
    return { header: this.#header(), members: this.#backend.members() };
  }

  async promote(
    { ID }: MemberPromoteRequest,
    { signal }: CallContext,
  ): Promise<MemberPromoteResponse> {
    await this.#backend.memberPromote(ID, signal);
    return { header: this.#header(), members: this.#backend.members() };
  }

  /** As in etcd, membership responses carry no revision. */
  #header(): ResponseHeader {
    return { ...this.#backend.header(), revision: 0 };
  }
}
