import {
  type LeaseGrantRequest,
  type LeaseGrantResponse,
  type LeaseKeepAliveRequest,
  type LeaseKeepAliveResponse,
  type LeaseLeasesResponse,
  type LeaseRevokeRequest,
  type LeaseRevokeResponse,
  LeaseService,
  type LeaseTimeToLiveRequest,
  type LeaseTimeToLiveResponse,
} from '../../proto/etcd/rpc.ts';
import type { Asker } from '../../proto/raftdeck/internal.ts';
import {
  bidi,
  type CallContext,
  type RequestStream,
  type ResponseSink,
  type ServiceImplementation,
  unary,
} from '../rpc/service.ts';
import type { Askers } from './askers.ts';
import type { Backend, Caller } from './backend.ts';
import type { Guard } from './guard.ts';

export function leaseService(
  backend: Backend,
  guard: Guard,
  askers: Askers,
): ServiceImplementation {
  const lease = new LeaseApi(backend, askers);
  return {
    name: 'etcdserverpb.Lease',
    methods: [
      unary(
        LeaseService.leaseGrant,
        guard.unary((request, context) => lease.grant(request, context)),
      ),
      unary(
        LeaseService.leaseRevoke,
        guard.unary((request, context) => lease.revoke(request, context)),
      ),
      bidi(
        LeaseService.leaseKeepAlive,
        guard.bidi((requests, responses, context) => lease.keepAlive(requests, responses, context)),
      ),
      unary(
        LeaseService.leaseTimeToLive,
        guard.unary((request, context) => lease.timeToLive(request, context)),
      ),
      unary(
        LeaseService.leaseLeases,
        guard.unary((_, context) => lease.leases(context)),
      ),
    ],
  };
}

const ONE_KEY: Buffer = Buffer.alloc(0);

/** Grants a lease, generating an ID if the request has none. */
export async function grantLease(
  backend: Backend,
  request: LeaseGrantRequest,
  asker: Asker | undefined,
  caller?: Caller,
): Promise<LeaseGrantResponse> {
  const ID = request.ID === 0n ? backend.nextLeaseId() : request.ID;
  const TTL = Math.max(request.TTL, backend.limits.minLeaseTtlSeconds);
  const value = { ID, TTL };
  const { response } = await backend.propose<'leaseGrant'>(
    { $case: 'leaseGrant', value },
    caller,
    asker,
  );
  return response;
}

class LeaseApi {
  readonly #backend: Backend;
  readonly #askers: Askers;

  constructor(backend: Backend, askers: Askers) {
    this.#backend = backend;
    this.#askers = askers;
  }

  async grant(request: LeaseGrantRequest, context: CallContext): Promise<LeaseGrantResponse> {
    const asker = this.#askers.of(context);
    const response = await grantLease(this.#backend, request, asker, context.signal);
    return { ...response, header: this.#backend.header() };
  }

  async revoke(request: LeaseRevokeRequest, context: CallContext): Promise<LeaseRevokeResponse> {
    const { revision } = await this.#backend.propose<'leaseRevoke'>(
      { $case: 'leaseRevoke', value: request },
      context.signal,
      this.#askers.of(context),
    );
    return { header: this.#backend.header(revision) };
  }

  /** Handles one request at a time, which keeps responses in order and bounds the stream's memory. */
  async keepAlive(
    requests: RequestStream<LeaseKeepAliveRequest>,
    responses: ResponseSink<LeaseKeepAliveResponse>,
    context: CallContext,
  ): Promise<void> {
    const { signal } = context;
    let drained = (): void => {};
    responses.onDrain(() => drained());
    signal.addEventListener('abort', () => drained(), { once: true });
    for await (const { ID } of requests) {
      // The leader renews without checking permissions, and they may have changed since the previous request.
      await this.#backend.linearizableRead();
      // The header is built before the renewal, so that its revision is not later. Otherwise a client could mistake a
      // later revocation for an earlier one.
      const header = this.#backend.header();
      await this.#checkRenewal(ID, context);
      // The signal is omitted, because each renewal would leave a listener on the long-lived stream.
      const TTL = await this.#backend.leaseRenew(ID);
      const drain = new Promise<void>((resolve) => {
        drained = resolve;
      });
      if (!responses.write({ header, ID, TTL })) await drain;
    }
  }

  async timeToLive(
    { ID, keys }: LeaseTimeToLiveRequest,
    context: CallContext,
  ): Promise<LeaseTimeToLiveResponse> {
    const { signal } = context;
    this.#backend.state.access.requireUser(this.#askers.of(context));
    const found = await this.#backend.leaseTimeToLive(ID, signal);
    if (found === undefined) {
      return { header: this.#backend.header(), ID, TTL: -1, grantedTTL: 0, keys: [] };
    }
    // The TTL comes from the leader, and the local keys may be older, so take a read barrier first.
    if (keys) await this.#backend.linearizableRead(signal);
    const attached = keys ? await this.#readableKeys(ID, context) : [];
    return {
      header: this.#backend.header(),
      ID,
      TTL: found.ttl,
      grantedTTL: found.grantedTtl,
      keys: attached,
    };
  }

  async leases(context: CallContext): Promise<LeaseLeasesResponse> {
    const { state, reads } = this.#backend;
    const asker = this.#askers.of(context);
    state.access.requireUser(asker);
    const leases = await reads.leases();
    if (!state.access.isRoot(asker)) {
      for (const { id } of leases) await this.#readableKeys(id, context);
    }
    return { header: this.#backend.header(), leases: leases.map(({ id }) => ({ ID: id })) };
  }

  /** Renewing a lease keeps its keys alive, so it needs write permission on them, as revoking does. */
  async #checkRenewal(id: bigint, context: CallContext): Promise<void> {
    if (!this.#askers.isOn) return;
    // Authentication may have been enabled after the stream was opened.
    await this.#askers.meet(context);
    const asker = this.#askers.of(context);
    const { access } = this.#backend.state;
    access.requireUser(asker);
    if (access.isRoot(asker)) return;
    for (const key of await this.#backend.reads.leaseKeys(id)) {
      access.requireWrite(asker, key, ONE_KEY);
    }
  }

  /**
   * Returns all keys of a lease, or throws if any is not readable. A partial list would be mistaken for a complete one.
   */
  async #readableKeys(id: bigint, context: CallContext): Promise<Buffer[]> {
    const { state, reads } = this.#backend;
    const keys = await reads.leaseKeys(id);
    if (!this.#askers.isOn) return keys;
    const asker = this.#askers.of(context);
    for (const key of keys) state.access.requireRead(asker, key, ONE_KEY);
    return keys;
  }
}
