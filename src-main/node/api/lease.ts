import {
  type LeaseGrantRequest,
  type LeaseGrantResponse,
  LeaseKeepAliveRequest,
  LeaseKeepAliveResponse,
  type LeaseLeasesResponse,
  type LeaseRevokeRequest,
  type LeaseRevokeResponse,
  LeaseService,
  type LeaseTimeToLiveRequest,
  type LeaseTimeToLiveResponse,
} from '#proto/etcd/rpc.ts';
import type { Principal } from '#proto/raftdeck/internal.ts';
import type { Caller as RecordedCaller } from '#proto/raftdeck/recorder.ts';
import { passRevokedKeys } from '../apply/findings.ts';
import type { RequestRecorder } from '../requests/recorder.ts';
import type {
  CallContext,
  RequestStream,
  ResponseSink,
  ServiceImplementation,
} from '../rpc/service.ts';
import type { Authenticator } from './authenticator.ts';
import type { Backend, Caller, PassedBarrier } from './backend.ts';
import type { LeaseUse, RenewalStream } from './deps.ts';
import type { ServiceParts } from './service-parts.ts';
import { StreamWriter } from './stream-writer.ts';

export function leaseService(parts: ServiceParts): ServiceImplementation {
  const { backend, guard, authenticator, deps } = parts;
  const lease = new LeaseApi(backend, authenticator, deps.leaseUse);
  return {
    name: 'etcdserverpb.Lease',
    methods: [
      guard.unary(LeaseService.leaseGrant, (request, context) => lease.grant(request, context)),
      guard.unary(LeaseService.leaseRevoke, (request, context) => lease.revoke(request, context)),
      guard.bidi(LeaseService.leaseKeepAlive, (requests, responses, context) =>
        lease.keepAlive(requests, responses, context),
      ),
      guard.unary(LeaseService.leaseTimeToLive, (request, context) =>
        lease.timeToLive(request, context),
      ),
      guard.unary(LeaseService.leaseLeases, (_, context) => lease.leases(context)),
    ],
  };
}

const ONE_KEY: Buffer = Buffer.alloc(0);

/** Grants a lease, generating an ID if the request has none. */
export async function grantLease(
  backend: Backend,
  request: LeaseGrantRequest,
  principal: Principal | undefined,
  caller?: Caller,
): Promise<LeaseGrantResponse> {
  const ID = request.ID === 0n ? backend.nextLeaseId() : request.ID;
  const TTL = Math.max(request.TTL, backend.limits.minLeaseTtlSeconds);
  const value = { ID, TTL };
  const { response } = await backend.propose<'leaseGrant'>(
    { $case: 'leaseGrant', value },
    caller,
    principal,
  );
  return response;
}

function recordRenewal(
  recorder: RequestRecorder,
  caller: RecordedCaller,
  response: LeaseKeepAliveResponse,
  startedMs: number | undefined,
): void {
  const { ID, TTL } = response;
  if (TTL > 0) recorder.clients.holds(ID, caller, true);
  if (!recorder.isOn) return;
  recorder.exchanged(LeaseService.leaseKeepAlive.path, caller, {
    request: LeaseKeepAliveRequest.encode({ ID }).finish(),
    response: LeaseKeepAliveResponse.encode(response).finish(),
    startedMs,
  });
}

class LeaseApi {
  readonly #backend: Backend;
  readonly #authenticator: Authenticator;
  readonly #use: LeaseUse | undefined;

  constructor(backend: Backend, authenticator: Authenticator, use: LeaseUse | undefined) {
    this.#use = use;
    this.#backend = backend;
    this.#authenticator = authenticator;
  }

  async grant(request: LeaseGrantRequest, context: CallContext): Promise<LeaseGrantResponse> {
    const principal = this.#authenticator.of(context);
    const response = await grantLease(this.#backend, request, principal, context.signal);
    const recorder = this.#backend.requests;
    recorder?.clients.holds(response.ID, recorder.callerOf(context), false);
    this.#use?.granted(response.ID, response.TTL, context);
    return { ...response, header: this.#backend.header() };
  }

  async revoke(request: LeaseRevokeRequest, context: CallContext): Promise<LeaseRevokeResponse> {
    const { response, revision } = await this.#backend.propose<'leaseRevoke'>(
      { $case: 'leaseRevoke', value: request },
      context.signal,
      this.#authenticator.of(context),
    );
    if (this.#backend.requests?.isOn) passRevokedKeys(response, context);
    return { header: this.#backend.header(revision) };
  }

  async keepAlive(
    requests: RequestStream<LeaseKeepAliveRequest>,
    responses: ResponseSink<LeaseKeepAliveResponse>,
    context: CallContext,
  ): Promise<void> {
    const stream = this.#use?.opened(context, (ID, TTL) => {
      responses.write({ header: this.#backend.header(), ID, TTL });
    });
    try {
      await this.#renewAll(requests, responses, context, stream);
    } finally {
      stream?.closed();
    }
  }

  /** Renews all the leases whose requests have arrived after one shared read barrier, and responds in order. */
  async #renewAll(
    requests: RequestStream<LeaseKeepAliveRequest>,
    responses: ResponseSink<LeaseKeepAliveResponse>,
    context: CallContext,
    stream: RenewalStream | undefined,
  ): Promise<void> {
    const writer = new StreamWriter(responses, context.signal);
    const recorder = this.#backend.requests;
    for await (const batch of requests) {
      stream?.requested();
      const startedMs = recorder?.nowMs();
      // The leader renews without checking permissions, and they may have changed since the previous batch.
      const barrier = await this.#passBarrier();
      // The header is built before the renewals, so that its revision is not later. Otherwise a client could mistake a
      // later revocation for an earlier one.
      const header = this.#backend.header();
      // Authentication may have been enabled after the stream was opened.
      if (this.#authenticator.isEnabled) await this.#authenticator.resolveToken(context);
      const renewals = batch.map(async ({ ID }) => {
        if (this.#authenticator.isEnabled) await this.#checkRenewal(ID, context);
        return { header, ID, TTL: await this.#backend.leaseRenew(ID, barrier) };
      });
      // The first failure closes the stream, so later ones are never awaited.
      void Promise.allSettled(renewals);
      const caller = recorder?.callerOf(context);
      for (const renewal of renewals) {
        const response = await renewal;
        if (recorder && caller) recordRenewal(recorder, caller, response, startedMs);
        const written = writer.write(response);
        stream?.responded(response.ID, response.TTL);
        await written;
      }
    }
  }

  /** Takes a read barrier. Returns undefined if the term changed, because either leader may have confirmed it. */
  async #passBarrier(): Promise<PassedBarrier | undefined> {
    const term = this.#backend.header().raftTerm;
    await this.#backend.linearizableRead(undefined, 'NoLeader');
    if (this.#backend.header().raftTerm !== term) return undefined;
    return { term, index: this.#backend.state.appliedIndex };
  }

  async timeToLive(
    { ID, keys }: LeaseTimeToLiveRequest,
    context: CallContext,
  ): Promise<LeaseTimeToLiveResponse> {
    const { signal } = context;
    this.#backend.state.access.requireUser(this.#authenticator.of(context));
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
    const principal = this.#authenticator.of(context);
    state.access.requireUser(principal);
    const leases = await reads.leases();
    if (!state.access.isRoot(principal)) {
      const pacer = this.#backend.pacer?.(context.signal);
      for (const { id } of leases) {
        const keys = await this.#readableKeys(id, context);
        if (pacer?.spend(0, 1 + keys.length)) await pacer.nextSlice();
      }
    }
    return { header: this.#backend.header(), leases: leases.map(({ id }) => ({ ID: id })) };
  }

  /** Renewing a lease keeps its keys alive, so it needs write permission on them, as revoking does. */
  async #checkRenewal(id: bigint, context: CallContext): Promise<void> {
    const principal = this.#authenticator.of(context);
    const { access } = this.#backend.state;
    access.requireUser(principal);
    if (access.isRoot(principal)) return;
    for (const key of await this.#backend.reads.leaseKeys(id)) {
      access.requireWrite(principal, key, ONE_KEY);
    }
  }

  /**
   * Returns all keys of a lease, or throws if any is not readable. A partial list would be mistaken for a complete one.
   */
  async #readableKeys(id: bigint, context: CallContext): Promise<Buffer[]> {
    const { state, reads } = this.#backend;
    const keys = await reads.leaseKeys(id);
    if (!this.#authenticator.isEnabled) return keys;
    const principal = this.#authenticator.of(context);
    for (const key of keys) state.access.requireRead(principal, key, ONE_KEY);
    return keys;
  }
}
