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
import type { CallContext, ServiceImplementation } from '../rpc/service.ts';
import type { Backend } from './backend.ts';
import type { ServiceParts } from './service-parts.ts';

export function clusterService({ backend, guard }: ServiceParts): ServiceImplementation {
  const cluster = new ClusterApi(backend);
  return {
    name: 'etcdserverpb.Cluster',
    methods: [
      guard.unary(ClusterService.memberList, async () => cluster.list()),
      guard.unary(ClusterService.memberAdd, (request, context) => cluster.add(request, context)),
      guard.unary(ClusterService.memberRemove, (request, context) =>
        cluster.remove(request, context),
      ),
      guard.unary(ClusterService.memberUpdate, (request) => cluster.update(request)),
      guard.unary(ClusterService.memberPromote, (request, context) =>
        cluster.promote(request, context),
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
