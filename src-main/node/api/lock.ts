import { DeleteRangeRequest } from '#proto/etcd/rpc.ts';
import {
  type LockRequest,
  type LockResponse,
  LockService,
  type UnlockRequest,
  type UnlockResponse,
} from '#proto/etcd/v3lock.ts';
import { MEMBER } from '../auth/types.ts';
import type { CallContext, ServiceImplementation } from '../rpc/service.ts';
import type { Authenticator } from './authenticator.ts';
import type { Backend } from './backend.ts';
import { checkDeleteRange, checkDeleteRangeSize } from './checks.ts';
import { callEnded, concurrencyError, withoutStatus } from './concurrency/errors.ts';
import { deleteEntry, isPresent, Queue, type QueueEntry } from './concurrency/queue.ts';
import { sessionLease } from './concurrency/session.ts';
import type { WaitingCalls } from './concurrency/waiting-calls.ts';
import type { ApiDeps } from './deps.ts';
import type { ServiceParts } from './service-parts.ts';

export function lockService(parts: ServiceParts): ServiceImplementation {
  const { guard } = parts;
  const lock = new LockApi(parts);
  return {
    name: 'v3lockpb.Lock',
    methods: [
      guard.unary(LockService.lock, (request, context) =>
        withoutStatus(() => lock.lock(request, context)),
      ),
      guard.unary(LockService.unlock, (request, context) =>
        withoutStatus(() => lock.unlock(request, context)),
      ),
    ],
  };
}

const NO_VALUE = Buffer.alloc(0);

class LockApi {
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

  async lock({ name, lease: wanted }: LockRequest, context: CallContext): Promise<LockResponse> {
    const { signal } = context;
    const principal = () => this.#authenticator.of(context);
    const lease = await sessionLease(this.#backend, wanted, principal);
    if (signal.aborted) throw callEnded();
    const queue = new Queue(this.#backend, name, principal);
    const entry = await queue.take(lease, NO_VALUE);
    if (!entry.isOwner) return this.#wait(queue, entry, signal);
    // A client that held the lock before this call keeps it.
    if (signal.aborted && entry.isNew) {
      await this.#leave(entry);
      throw callEnded();
    }
    return { header: this.#backend.header(entry.revision), key: entry.key };
  }

  async unlock({ key }: UnlockRequest, context: CallContext): Promise<UnlockResponse> {
    const value = DeleteRangeRequest.fromPartial({ key });
    checkDeleteRange(value);
    checkDeleteRangeSize(value, this.#backend.limits.maxRequestBytes);
    const { revision } = await this.#backend.propose<'deleteRange'>(
      { $case: 'deleteRange', value },
      context.signal,
      this.#authenticator.of(context),
    );
    return { header: this.#backend.header(revision) };
  }

  /** Waits for the lock. As in etcd 3.5, an expired key is detected only when it would have become the owner. */
  async #wait(queue: Queue, entry: QueueEntry, signal: AbortSignal): Promise<LockResponse> {
    try {
      await this.#waiting.hold(signal, (either) => queue.waitUntilOwner(entry, either));
    } catch (error) {
      await this.#leave(entry);
      throw error;
    }
    if (!(await isPresent(this.#backend, entry))) throw concurrencyError('SessionExpired');
    return { header: this.#backend.header(), key: entry.key };
  }

  /** If the deletion fails, the key disappears when its lease expires. */
  async #leave(entry: QueueEntry): Promise<void> {
    await deleteEntry(this.#backend, entry, () => MEMBER).catch((error: unknown) =>
      this.#deps.logger.debug('failed to release a lock', { reason: String(error) }),
    );
  }
}
