import { idToHex } from '#base/bytes.ts';
import type { Disposable } from '#base/disposable.ts';
import type { NodeView } from '#contract/overview/overview.ts';
import { featuresMessage } from '#messages/features.ts';
import { MaintenanceService, type ResponseHeader, StatusRequest } from '#proto/etcd/rpc.ts';
import type { CallLimits, EndpointChannel, Method } from '#remote/channel.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { parseEndpoint } from '#remote/endpoint.ts';
import { failure } from '../shared/errors.ts';

/** With three members behind one address, this many connections miss a given member less than once in 10,000 times. */
const MAX_CONNECTIONS = 24;
const STATUS_TIMEOUT_MS = 3_000;
/** This many calls detect a proxy that sends each call to a different member. */
const STEADY_CALLS = 3;
/** This many connections detect a load balancer that takes turns, and all but 1 in 256 that choose at random. */
const STEADY_CONNECTIONS = 8;

/** A response whose header identifies the member that sent it. */
interface HasHeader {
  header?: ResponseHeader | undefined;
}

/**
 * Sends requests to one specific member. Behind a gateway or a load balancer each new connection may reach another
 * member, and behind a gRPC proxy each call may, so every response header is checked. Calls must not overlap.
 */
export class MemberClient implements Disposable {
  readonly #etcd: Pick<EtcdConnection, 'openChannel'>;
  readonly #member: Pick<NodeView, 'name' | 'memberId' | 'clientUrl'>;
  #channel: EndpointChannel | null = null;
  #disposed = false;

  constructor(
    etcd: Pick<EtcdConnection, 'openChannel'>,
    member: Pick<NodeView, 'name' | 'memberId' | 'clientUrl'>,
  ) {
    this.#etcd = etcd;
    this.#member = member;
  }

  /** Reconnects and repeats the request until the right member responds. Use it only for reads. */
  async read<Request, Response extends HasHeader>(
    method: Method<Request, Response>,
    request: Request,
    limits: CallLimits,
  ): Promise<Response> {
    for (let made = 0; made < MAX_CONNECTIONS; made++) {
      const response = await this.#open().unary(method, request, limits);
      if (this.#isOurs(response)) return response;
      this.#disconnect();
    }
    const { name, clientUrl } = this.#member;
    const { address } = parseEndpoint(clientUrl);
    throw failure('Unavailable', featuresMessage('otherMemberResponds', { name, address }));
  }

  status(signal?: AbortSignal) {
    const limits = { timeoutMs: STATUS_TIMEOUT_MS, ...(signal === undefined ? {} : { signal }) };
    return this.read(MaintenanceService.status, StatusRequest.create(), limits);
  }

  /** Returns a channel that reaches only this member, for requests with side effects. It is valid until `dispose`. */
  async connect(): Promise<EndpointChannel> {
    await this.status();
    const channel = this.#open();
    for (let call = 1; call < STEADY_CALLS; call++) {
      const limits = { timeoutMs: STATUS_TIMEOUT_MS };
      const response = await channel.unary(
        MaintenanceService.status,
        StatusRequest.create(),
        limits,
      );
      if (!this.#isOurs(response)) throw this.#unsteady();
    }
    return channel;
  }

  /** Returns a channel to whichever member is behind the address, without a request. It is valid until `dispose`. */
  anyMember(): EndpointChannel {
    return this.#open();
  }

  /** Throws unless every new connection reaches this member, as a client that does not check the headers needs. */
  async requireOwnAddress(): Promise<void> {
    const limits = { timeoutMs: STATUS_TIMEOUT_MS };
    for (let made = 0; made < STEADY_CONNECTIONS; made++) {
      this.#disconnect();
      const request = StatusRequest.create();
      const response = await this.#open().unary(MaintenanceService.status, request, limits);
      if (!this.#isOurs(response)) throw this.#unsteady();
    }
  }

  dispose(): void {
    this.#disposed = true;
    this.#disconnect();
  }

  #disconnect(): void {
    this.#channel?.dispose();
    this.#channel = null;
  }

  #open(): EndpointChannel {
    const { name, clientUrl } = this.#member;
    if (this.#disposed) throw failure('Cancelled', featuresMessage('memberRequestCancelled'));
    if (clientUrl === '')
      throw failure('Unavailable', featuresMessage('memberNotRoutable', { name }));
    this.#channel ??= this.#etcd.openChannel(clientUrl);
    return this.#channel;
  }

  #isOurs({ header }: HasHeader): boolean {
    const { memberId } = this.#member;
    return memberId === null || idToHex(header?.memberId ?? 0n) === memberId;
  }

  #unsteady(): Error {
    const { name, clientUrl } = this.#member;
    return failure(
      'FailedPrecondition',
      featuresMessage('addressIsBalanced', { address: parseEndpoint(clientUrl).address, name }),
      featuresMessage('useMemberAddress'),
    );
  }
}
