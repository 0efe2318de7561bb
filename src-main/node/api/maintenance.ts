import { ETCD_RELEASE } from '#base/etcd-release.ts';
import { minorOf } from '#base/version.ts';
import {
  type AlarmRequest,
  AlarmRequest_AlarmAction,
  type AlarmResponse,
  AlarmType,
  type DefragmentResponse,
  type DowngradeRequest,
  DowngradeRequest_DowngradeAction,
  type DowngradeResponse,
  MaintenanceService,
  type MoveLeaderRequest,
  type MoveLeaderResponse,
  type StatusResponse,
} from '#proto/etcd/rpc.ts';
import { reportedQuotaBytes } from '../alarm/quota.ts';
import type { CallContext, ServiceImplementation } from '../rpc/service.ts';
import { ETCD_API_VERSION } from '../version.ts';
import type { Authenticator } from './authenticator.ts';
import type { Backend } from './backend.ts';
import { apiError } from './errors.ts';
import { hash, hashKv } from './hash.ts';
import type { ServiceParts } from './service-parts.ts';
import { streamSnapshot } from './snapshot.ts';

export function maintenanceService(parts: ServiceParts): ServiceImplementation {
  const { backend, guard, authenticator, deps } = parts;
  const maintenance = new MaintenanceApi(backend, authenticator);
  return {
    name: 'etcdserverpb.Maintenance',
    methods: [
      guard.unary(
        MaintenanceService.status,
        async () => maintenance.status(),
        () => true,
      ),
      guard.unary(MaintenanceService.alarm, (request, context) =>
        maintenance.alarm(request, context),
      ),
      guard.unary(MaintenanceService.defragment, () => maintenance.defragment()),
      guard.unary(MaintenanceService.moveLeader, (request, context) =>
        maintenance.moveLeader(request, context),
      ),
      guard.unary(MaintenanceService.downgrade, (request) => maintenance.downgrade(request)),
      guard.unary(MaintenanceService.hash, (request, context) => hash(backend, request, context)),
      guard.unary(MaintenanceService.hashKv, (request, context) =>
        hashKv(backend, request, context),
      ),
      guard.serverStream(
        MaintenanceService.snapshot,
        (_, responses, context) =>
          streamSnapshot(backend, authenticator.of(context), responses, context, deps),
        true,
      ),
    ],
  };
}

class MaintenanceApi {
  readonly #backend: Backend;
  readonly #authenticator: Authenticator;

  constructor(backend: Backend, authenticator: Authenticator) {
    this.#backend = backend;
    this.#authenticator = authenticator;
  }

  /** As in etcd, the storage version follows this version, so it rises only when all members have been upgraded. */
  get #clusterVersion(): string {
    return this.#backend.state.clusterVersion() ?? ETCD_API_VERSION;
  }

  status(): StatusResponse {
    const status = this.#backend.status();
    const size = this.#backend.size();
    return {
      header: this.#backend.header(),
      version: ETCD_RELEASE,
      dbSize: size.fileBytes,
      dbSizeInUse: size.inUseBytes,
      leader: status.leader,
      raftIndex: status.commitIndex,
      raftTerm: status.raftTerm,
      raftAppliedIndex: status.appliedIndex,
      errors: status.errors,
      isLearner: status.isLearner,
      storageVersion: this.#clusterVersion,
      dbSizeQuota: BigInt(reportedQuotaBytes(this.#backend.quotaBytes)),
      downgradeInfo: { enabled: false, targetVersion: '' },
    };
  }

  async alarm(request: AlarmRequest, context: CallContext): Promise<AlarmResponse> {
    const { signal } = context;
    if (request.action === AlarmRequest_AlarmAction.GET) {
      const wanted = request.alarm;
      const alarms = this.#backend.state
        .alarms()
        .filter(({ alarm }) => wanted === AlarmType.NONE || alarm === wanted);
      return { header: this.#backend.header(), alarms };
    }
    const { response } = await this.#backend.propose<'alarm'>(
      { $case: 'alarm', value: request },
      signal,
      this.#authenticator.of(context),
    );
    return { ...response, header: this.#backend.header() };
  }

  async defragment(): Promise<DefragmentResponse> {
    await this.#backend.defragment();
    // etcd's response has no header.
    return { header: undefined };
  }

  /**
   * Rejects every target version, because members cannot lower the cluster version. As in etcd, cancelling a
   * downgrade that never started succeeds.
   */
  async downgrade({ action, version }: DowngradeRequest): Promise<DowngradeResponse> {
    const isCancel = action === DowngradeRequest_DowngradeAction.CANCEL;
    if (!isCancel && !/^\d+\.\d+(\.\d+)?$/.test(version)) {
      throw apiError('WrongDowngradeVersionFormat');
    }
    if (!isCancel) throw apiError('InvalidDowngradeTargetVersion');
    return { header: this.#backend.header(), version: minorOf(this.#clusterVersion) };
  }

  /** As in etcd, only the leader accepts this call. etcdctl finds the leader among its endpoints. */
  async moveLeader(
    { targetID }: MoveLeaderRequest,
    { signal }: CallContext,
  ): Promise<MoveLeaderResponse> {
    if (this.#backend.status().leader !== this.#backend.memberId) throw apiError('NotLeader');
    const target = this.#backend.members().find(({ ID }) => ID === targetID);
    if (target === undefined || target.isLearner) throw apiError('BadLeaderTransferee');
    await this.#backend.moveLeader(targetID, signal);
    // etcd's response has no header.
    return { header: undefined };
  }
}
