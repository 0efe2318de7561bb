import type { Logger } from '#base/logger.ts';
import { AlarmRequest_AlarmAction, AlarmType } from '#proto/etcd/rpc.ts';
import { effectiveQuotaBytes, quotaExceeded } from '../alarm/quota.ts';
import type { InternalRequestBody, StateMachine } from '../apply/types.ts';
import { nodeError } from '../errors.ts';
import type { StateStore } from '../storage/types.ts';
import type { DiskGuard } from './disk-guard.ts';
import { quotaCost } from './quota-cost.ts';

export interface QuotaGuardDeps {
  memberId: bigint;
  /** The configured value: 0 selects the default, and a negative value means no limit. */
  quotaBackendBytes: number;
  store: StateStore;
  state: StateMachine;
  logger: Logger;
  /** If absent, the disk is never considered full. */
  disk?: DiskGuard | undefined;
  propose(request: InternalRequestBody): Promise<unknown>;
}

/**
 * Rejects requests that exceed the quota and raises the NOSPACE alarm, which makes all members reject them (etcd's
 * quotaKVServer).
 */
export class QuotaGuard {
  readonly quotaBytes: number;
  readonly #deps: QuotaGuardDeps;
  #isDiskFull = false;

  constructor(deps: QuotaGuardDeps) {
    this.#deps = deps;
    this.quotaBytes = effectiveQuotaBytes(deps.quotaBackendBytes);
  }

  admits(body: InternalRequestBody): boolean {
    const bytes = quotaCost(body);
    if (bytes === 0) return true;
    this.#isDiskFull = this.#deps.disk?.admits(bytes) === false;
    return !this.#isDiskFull && !quotaExceeded(this.#deps.store, this.quotaBytes, bytes);
  }

  /** Rejects the request that `admits` has just declined: with DiskFull, or with NoSpace after raising the alarm. */
  async refuse(): Promise<never> {
    // A full disk raises no alarm, which would have to be disarmed manually after space is freed.
    if (this.#isDiskFull) throw nodeError('DiskFull');
    await this.#raiseAlarm();
    throw nodeError('NoSpace');
  }

  async #raiseAlarm(): Promise<void> {
    const { state, memberId, logger, propose } = this.#deps;
    const active = state
      .alarms()
      .some(({ memberID, alarm }) => memberID === memberId && alarm === AlarmType.NOSPACE);
    if (active) return;
    logger.warn('quota exceeded', { quotaBytes: this.quotaBytes });
    await propose({
      $case: 'alarm',
      value: {
        action: AlarmRequest_AlarmAction.ACTIVATE,
        memberID: memberId,
        alarm: AlarmType.NOSPACE,
      },
    });
  }
}
