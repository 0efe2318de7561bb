// Fills a cluster with the example company's keys and keeps its services alive, for layout tests and the manual's pictures.
import { idToHex } from '#base/bytes.ts';
import { sleep, systemClock } from '#base/clock.ts';
import { seededRandom } from '#base/prng.ts';
import { drawOrdinaryValues } from '#common/values/testing/ordinary-values.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { CompanyActivity, TTL_SECONDS } from '#services/sample/activity.ts';
import { type CompanySize, describeCompany, LOCK_NAME } from '#services/sample/company.ts';
import { CompanyKeys, createOps } from '#services/sample/company-keys.ts';
import { CompanyLeases } from '#services/sample/company-leases.ts';

const KEYS_PER_TXN = 250;
/** Long enough for a busy machine and for an election. */
const TIMEOUT_MS = 30_000;
const HOME = '/config/production/eu-west-1';

/** Keys that both sizes of the company have. */
export const KEYS = {
  /** It has three versions, as has `json`. */
  yaml: `${HOME}/recommendation-engine/logging.yaml`,
  json: `${HOME}/checkout/timeouts.json`,
  credential: `${HOME}/checkout/db-password`,
  /** Its last segment has 45 characters. */
  longSegment: `${HOME}/notification-dispatcher/circuit-breaker-thresholds-for-upstreams.json`,
  /** It has 110 characters. */
  longest: describeCompany('small').keys.find(({ key }) => key.length === 110)?.key ?? '',
  /** It has eight large versions. */
  large: '/reports/daily/eu-west-1/reconciliation-summary.json',
  heartbeat: '/status/production/eu-west-1/notification-dispatcher/heartbeat',
  /** Its level alternates between info and debug. */
  changing: `${HOME}/payments-gateway/logging.yaml`,
  lock: LOCK_NAME,
} as const;

const ORDINARY = drawOrdinaryValues(seededRandom(1));
export const RELEASE_FOLDER = `${HOME}/user-profile/release/`;
/** The keys of `RELEASE_FOLDER`. Their values have the IDs that real applications store, which look like passwords. */
export const RELEASE_VALUES = new Map(
  Object.entries({
    'build.env': '/releases/web/build.env',
    commit: '/releases/web/commit',
    'current.json': '/releases/web/current',
    image: '/releases/web/image',
    'job.json': '/releases/web/job',
    leader: '/election/controller/1',
    'limits.json': '/llm/chat',
    'lock.toml': '/releases/web/lock.toml',
    'node.json': '/calico/resources/v3/nodes/1',
    'values.yaml': '/releases/web/values.yaml',
  }).map(([name, source]) => [RELEASE_FOLDER + name, ORDINARY[source] as string]),
);

export interface CompanyOptions {
  /** About 4,000 keys, which is the default, or about 200. */
  size?: CompanySize;
  ttlSeconds?: number;
  writeEveryMs?: number;
  /** Makes instances stop renewing and the lock change hands now and then, as in the sample application. */
  hasIncidents?: boolean;
}

export interface RunningCompany {
  /** Makes an instance stop renewing, and returns its first key and its lease's ID in hex. It is replaced once it has expired. */
  stopRenewing(): { key: string; lease: string };
  /** Stops the activity and revokes the leases. The other keys remain. */
  close(): Promise<void>;
}

/** Resolves once all keys and leases exist. `endpoints` are addresses or URLs. */
export async function openCompany(
  endpoints: readonly string[],
  options: CompanyOptions = {},
): Promise<RunningCompany> {
  const { size = 'large', ttlSeconds = TTL_SECONDS, writeEveryMs = 250 } = options;
  const company = describeCompany(size);
  const etcd = new EtcdConnection(endpoints, { timeoutMs: TIMEOUT_MS, electionWaitMs: TIMEOUT_MS });
  const createRevisions: number[] = [];
  const keys = new CompanyKeys(etcd, createRevisions);
  const activity = new CompanyActivity({
    etcd,
    company,
    keys,
    clock: systemClock,
    random: seededRandom(1),
    ttlSeconds,
    hasIncidents: options.hasIncidents ?? false,
  });
  try {
    for (let i = 0; i < company.keys.length; i += KEYS_PER_TXN) {
      const success = createOps(company.keys.slice(i, i + KEYS_PER_TXN));
      createRevisions.push((await etcd.txn({ success })).header?.revision ?? 0);
    }
    await Promise.all(
      [...RELEASE_VALUES].map(([key, value]) =>
        etcd.put({ key: Buffer.from(key), value: Buffer.from(value) }),
      ),
    );
    await keys.writeHistory(company.keys);
    await activity.open();
    await activity.step();
  } catch (error) {
    activity.dispose();
    etcd.dispose();
    throw error;
  }

  let isOpen = true;
  const run = async (): Promise<void> => {
    while (isOpen) {
      // Writes fail while a test keeps the cluster without a leader.
      await activity.step().catch(() => {});
      await sleep(writeEveryMs, systemClock);
    }
  };
  const running = run();
  return {
    stopRenewing() {
      const stopped = activity.stopRenewing();
      if (stopped === null) throw new Error('No instance is renewing its lease.');
      return { key: stopped.key, lease: idToHex(stopped.lease) };
    },
    async close() {
      isOpen = false;
      activity.dispose();
      // Closing the connection ends a step that waits for a cluster which the test has stopped.
      etcd.dispose();
      await running;
      const cleanup = new EtcdConnection(endpoints);
      await new CompanyLeases(cleanup, company.holders).releaseAll().catch(() => {});
      cleanup.dispose();
    },
  };
}
