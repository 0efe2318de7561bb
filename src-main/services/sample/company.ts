/** Describes the cluster of an example company, for the sample application, the layout tests and the manual's pictures. */
import { crc32c } from '#base/crc32c.ts';
import { type Random, seededRandom } from '#base/prng.ts';
import type { Deployment, Service } from './values.ts';
import * as values from './values.ts';

export type CompanySize = 'small' | 'large';

/** A key without a lease. Its value follows from its version, so any value that another client wrote can be recognised. */
export interface CompanyKey {
  key: string;
  /** The number of versions that are written at the start; at least 1. */
  initialVersions: number;
  /** Returns the value of a version, counted from 1, or undefined if the company never writes that version. */
  valueAt(version: number): string | undefined;
}

/** A process that holds a lease: an instance of a service, or a contender for the lock. */
export interface LeaseHolder {
  kind: 'instance' | 'contender';
  /** Returns the keys that it attaches to a lease. Their names follow from the lease's ID. */
  keysOn(lease: bigint): { key: string; value: string }[];
}

export interface Company {
  keys: CompanyKey[];
  /** The members of `keys` that are rewritten often, and those that are rewritten now and then. */
  heartbeats: CompanyKey[];
  changingSettings: CompanyKey[];
  /** The first one is an instance with two keys. */
  holders: LeaseHolder[];
  watchedPrefixes: string[];
}

export const LOCK_NAME = '/locks/nightly-reconciliation';
const CONTENDERS = 3;
const HOME = { environment: 'production', region: 'eu-west-1' };
const DEFAULT_SEED = 2379;

const SERVICES: readonly Service[] = [
  { name: 'notification-dispatcher', team: 'messaging' },
  { name: 'checkout', team: 'orders' },
  { name: 'inventory', team: 'logistics' },
  { name: 'payments-gateway', team: 'payments' },
  { name: 'recommendation-engine', team: 'discovery' },
  { name: 'search-indexer', team: 'discovery' },
  { name: 'shipping-quotes', team: 'logistics' },
  { name: 'user-profile', team: 'accounts' },
];

const FEATURES = [
  'adaptive-request-batching',
  'read-from-regional-replica',
  'structured-audit-events',
  'graceful-connection-draining',
  'compress-large-responses',
];

const SIZES = {
  small: {
    environments: ['production', 'staging'],
    regions: ['eu-west-1'],
    features: 2,
    tenants: 2,
    orders: 12,
    shards: 8,
    instances: 2,
    reportAccounts: 80,
  },
  large: {
    environments: ['production', 'staging', 'development'],
    regions: ['eu-west-1', 'us-east-1', 'ap-southeast-2'],
    features: 5,
    tenants: 200,
    orders: 400,
    shards: 210,
    instances: 3,
    reportAccounts: 900,
  },
} as const;

type Size = (typeof SIZES)[CompanySize];
type Generate = (version: number, random: Random) => string;

/**
 * Returns the same company for the same size and seed: about 200 or 4,000 keys, with names of 40 to 110 characters.
 * The sample application recognises its stored keys by this description, so the small company must not change.
 */
export function describeCompany(size: CompanySize, seed: number = DEFAULT_SEED): Company {
  return new Generator(SIZES[size], seed).describe();
}

class Generator {
  readonly #size: Size;
  readonly #seed: number;
  readonly #company: Company = {
    keys: [],
    heartbeats: [],
    changingSettings: [],
    holders: [],
    watchedPrefixes: ['/features/', '/services/'],
  };

  constructor(size: Size, seed: number) {
    this.#size = size;
    this.#seed = seed;
  }

  describe(): Company {
    for (const service of SERVICES) {
      for (const environment of this.#size.environments) {
        for (const region of this.#size.regions) this.#settings({ environment, region, service });
      }
      this.#features(service);
      this.#processes(service);
    }
    for (const region of this.#size.regions) this.#regionalData(region);
    this.#tenants();
    for (let i = 0; i < CONTENDERS; i++) {
      // This is the layout of etcd's own lock. A value would make it an election.
      const keysOn = (lease: bigint) => [{ key: `${LOCK_NAME}/${lease.toString(16)}`, value: '' }];
      this.#company.holders.push({ kind: 'contender', keysOn });
    }
    return this.#company;
  }

  #settings(deployment: Deployment): void {
    const { environment, region, service } = deployment;
    const folder = `/config/${environment}/${region}/${service.name}/`;
    const isHome = environment === HOME.environment && region === HOME.region;
    const level = environment === 'production' ? 'info' : 'debug';
    if (isHome && service.name === 'payments-gateway') {
      const generate: Generate = (version) =>
        `${values.logging(deployment, version % 2 ? level : 'debug')}generation: ${version}\n`;
      this.#company.changingSettings.push(this.#addChanging(`${folder}logging.yaml`, generate));
    } else {
      const levels = isHome ? ['warn', 'debug', level] : [level];
      const generate: Generate = (version) =>
        values.logging(deployment, levels[version - 1] ?? level);
      this.#add(`${folder}logging.yaml`, generate, levels.length);
    }
    this.#add(`${folder}timeouts.json`, values.timeouts, isHome ? 3 : 1);
    this.#add(`${folder}autoscaling.yaml`, (_, random) => values.autoscaling(deployment, random));
    this.#add(`${folder}database.json`, (_, random) => values.database(deployment, random));
    this.#add(`${folder}max-concurrent-requests`, (_, random) => `${64 << random.below(4)}`);
    this.#add(`${folder}circuit-breaker-thresholds-for-upstreams.json`, (_, random) =>
      values.circuitBreaker(random),
    );
    if (!isHome) return;
    this.#add(`${folder}db-password`, (_, random) => values.hex(random, 24));
    this.#company.watchedPrefixes.push(folder);
  }

  #features(service: Service): void {
    for (const [i, feature] of FEATURES.slice(0, this.#size.features).entries()) {
      const key = `/features/${service.name}/${feature}.json`;
      if (i === 0 && service.team === 'discovery') {
        const generate: Generate = (version) =>
          values.rollout(service, (version * 5) % 105, version);
        this.#company.changingSettings.push(this.#addChanging(key, generate));
      } else {
        this.#add(key, (_, random) => values.rollout(service, 25 * random.below(5), 1));
      }
    }
  }

  #processes({ name }: Service): void {
    const heartbeat = `/status/${HOME.environment}/${HOME.region}/${name}/heartbeat`;
    this.#company.heartbeats.push(
      this.#addChanging(heartbeat, (version, random) => values.heartbeat(random, version)),
    );
    const release = values.hex(this.#random(name), 9);
    for (let i = 0; i < this.#size.instances; i++) {
      const claimsJob =
        i === 0 && (name === 'notification-dispatcher' || name === 'search-indexer');
      const keysOn = (lease: bigint) => {
        const random = this.#random(lease.toString(16));
        const instance = `${name}-${release}-${values.hex(random, 5)}`;
        const zone = `${HOME.region}${values.pick(random, ['a', 'b', 'c'])}`;
        const value = JSON.stringify({ address: values.address(random), zone, version: '4.2.0' });
        const registration = { key: `/services/${name}/instances/${instance}`, value };
        // Leases lists a lease under its first key, so the job sorts after the registration.
        const job = `/tasks/claimed/${name}/batch-${100_000 + random.below(900_000)}`;
        return claimsJob ? [registration, { key: job, value: instance }] : [registration];
      };
      this.#company.holders.push({ kind: 'instance', keysOn });
    }
  }

  #regionalData(region: string): void {
    const { orders, shards, reportAccounts } = this.#size;
    for (let i = 0; i < orders; i++) {
      const key = `/orders/${region}/in-progress/order-${7_204_100 + i}/fulfilment.json`;
      this.#add(key, (_, random) => values.order(random));
    }
    for (let i = 0; i < shards; i++) {
      const shard = `shard-${String(i).padStart(4, '0')}`;
      const key = `/routing/production/${region}/search-indexer/${shard}/replicas/primary-address`;
      this.#add(key, (_, random) => values.address(random));
    }
    this.#add(
      `/reports/daily/${region}/reconciliation-summary.json`,
      (version, random) => values.report(random, version, reportAccounts),
      region === HOME.region ? 8 : 3,
    );
  }

  #tenants(): void {
    const ids = this.#random('tenants');
    for (let i = 0; i < this.#size.tenants; i++) {
      const tenant = [8, 4, 4, 4, 12].map((digits) => values.hex(ids, digits)).join('-');
      for (const { name } of SERVICES) {
        const key = `/tenants/${tenant}/entitlements/${name}/monthly-request-limits.json`;
        this.#add(key, (_, random) => values.usageLimit(random));
      }
    }
  }

  #add(key: string, generate: Generate, initialVersions = 1): void {
    const valueAt = (version: number) =>
      version > initialVersions ? undefined : generate(version, this.#random(`${key} ${version}`));
    this.#company.keys.push({ key, initialVersions, valueAt });
  }

  /** `generate` must include the version in the value, so that an edit never equals the next value by chance. */
  #addChanging(key: string, generate: Generate): CompanyKey {
    const valueAt = (version: number) => generate(version, this.#random(`${key} ${version}`));
    const entry = { key, initialVersions: 1, valueAt };
    this.#company.keys.push(entry);
    return entry;
  }

  #random(name: string): Random {
    return seededRandom(this.#seed ^ crc32c(Buffer.from(name)));
  }
}
