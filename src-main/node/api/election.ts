import {
  type CampaignRequest,
  type CampaignResponse,
  ElectionService,
  type LeaderKey,
  type LeaderRequest,
  type LeaderResponse,
  type ProclaimRequest,
  type ProclaimResponse,
  type ResignRequest,
  type ResignResponse,
} from '#proto/etcd/v3election.ts';
import { MEMBER } from '../auth/types.ts';
import type { CallContext, ResponseSink, ServiceImplementation } from '../rpc/service.ts';
import type { Authenticator } from './authenticator.ts';
import type { Backend, CurrentPrincipal } from './backend.ts';
import { callEnded, concurrencyError, withoutStatus } from './concurrency/errors.ts';
import { Observer } from './concurrency/observer.ts';
import {
  deleteEntry,
  Queue,
  type QueueEntry,
  type TakenEntry,
  updateEntry,
} from './concurrency/queue.ts';
import { sessionLease } from './concurrency/session.ts';
import type { WaitingCalls } from './concurrency/waiting-calls.ts';
import type { ApiDeps } from './deps.ts';
import type { ServiceParts } from './service-parts.ts';

export function electionService(parts: ServiceParts): ServiceImplementation {
  const { guard } = parts;
  const election = new ElectionApi(parts);
  return {
    name: 'v3electionpb.Election',
    methods: [
      guard.unary(ElectionService.campaign, (request, context) =>
        withoutStatus(() => election.campaign(request, context)),
      ),
      guard.unary(ElectionService.proclaim, (request, context) =>
        withoutStatus(() => election.proclaim(request, context)),
      ),
      guard.unary(ElectionService.leader, (request, context) =>
        withoutStatus(() => election.leader(request, context)),
      ),
      guard.serverStream(ElectionService.observe, (request, responses, context) =>
        withoutStatus(() => election.observe(request, responses, context)),
      ),
      guard.unary(ElectionService.resign, (request, context) =>
        withoutStatus(() => election.resign(request, context)),
      ),
    ],
  };
}

class ElectionApi {
  readonly #backend: Backend;
  readonly #authenticator: Authenticator;
  readonly #deps: ApiDeps;
  readonly #waiting: WaitingCalls;

  constructor({ backend, authenticator, deps, waiting }: ServiceParts) {
    this.#backend = backend;
    this.#authenticator = authenticator;
    this.#deps = deps;
    this.#waiting = waiting;
  }

  async campaign(
    { name, lease: wanted, value }: CampaignRequest,
    context: CallContext,
  ): Promise<CampaignResponse> {
    const { signal } = context;
    const principal = () => this.#authenticator.of(context);
    const lease = await sessionLease(this.#backend, wanted, principal);
    if (signal.aborted) throw callEnded();
    const queue = new Queue(this.#backend, name, principal);
    const entry = await queue.take(lease, value);
    if (!entry.isNew && !entry.value.equals(value))
      await this.#revalue(entry, value, lease, principal);
    await this.#win(queue, entry, signal);
    const leader: LeaderKey = { name, key: entry.key, rev: entry.createRevision, lease };
    return { header: this.#backend.header(entry.revision), leader };
  }

  async proclaim(
    { leader, value }: ProclaimRequest,
    context: CallContext,
  ): Promise<ProclaimResponse> {
    const principal = () => this.#authenticator.of(context);
    const { entry, lease } = await this.#resume(leader, principal);
    const { done, revision } = await updateEntry(this.#backend, entry, value, lease, principal);
    if (!done) throw concurrencyError('NotElected');
    return { header: this.#backend.header(revision) };
  }

  async leader({ name }: LeaderRequest, context: CallContext): Promise<LeaderResponse> {
    const queue = new Queue(this.#backend, name, () => this.#authenticator.of(context));
    const { kv, revision } = await queue.holder(context.signal);
    if (kv === undefined) throw concurrencyError('NothingElected');
    return { header: this.#backend.header(revision), kv };
  }

  async observe(
    { name }: LeaderRequest,
    responses: ResponseSink<LeaderResponse>,
    context: CallContext,
  ): Promise<void> {
    const { signal } = context;
    const queue = new Queue(this.#backend, name, () => this.#authenticator.of(context));
    const observer = new Observer(this.#backend, queue, responses, signal);
    await this.#waiting.hold(signal, () => observer.run());
  }

  /** Resigning after leadership was lost is not an error. */
  async resign({ leader }: ResignRequest, context: CallContext): Promise<ResignResponse> {
    const principal = () => this.#authenticator.of(context);
    const { entry } = await this.#resume(leader, principal);
    const { revision } = await deleteEntry(this.#backend, entry, principal);
    return { header: this.#backend.header(revision) };
  }

  /** Updates the value of a candidate that campaigns again. */
  async #revalue(
    entry: QueueEntry,
    value: Buffer,
    lease: bigint,
    principal: CurrentPrincipal,
  ): Promise<void> {
    try {
      const { done } = await updateEntry(this.#backend, entry, value, lease, principal);
      if (!done) throw concurrencyError('NotElected');
    } catch (error) {
      await this.#leave(entry);
      throw error;
    }
  }

  /**
   * Waits for leadership. As in etcd, a candidate whose wait fails keeps its key, unless the caller cancelled. Also as
   * in etcd, a lease that expires during the wait is not detected: the call succeeds, but a later Proclaim fails.
   */
  async #win(queue: Queue, entry: TakenEntry, signal: AbortSignal): Promise<void> {
    try {
      if (!entry.isOwner)
        await this.#waiting.hold(signal, (either) => queue.waitUntilOwner(entry, either));
    } finally {
      const abandoned = signal.aborted && (entry.isNew || !entry.isOwner);
      if (abandoned) await this.#leave(entry);
    }
  }

  /** Converts a client's LeaderKey back to its key and lease. */
  async #resume(
    leader: LeaderKey | undefined,
    principal: CurrentPrincipal,
  ): Promise<{ entry: QueueEntry; lease: bigint }> {
    if (leader === undefined) throw concurrencyError('LeaderKeyMissing');
    const { key, rev } = leader;
    const lease = await sessionLease(this.#backend, leader.lease, principal);
    return { entry: { key, createRevision: rev }, lease };
  }

  /** If the deletion fails, the key disappears when its lease expires. */
  async #leave(entry: QueueEntry): Promise<void> {
    await deleteEntry(this.#backend, entry, () => MEMBER).catch((error: unknown) =>
      this.#deps.logger.debug('failed to withdraw a candidate', { reason: String(error) }),
    );
  }
}
