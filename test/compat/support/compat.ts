import { afterAll, beforeAll, describe, expect, it, type TestOptions } from 'vitest';
import { ETCD_RELEASE } from '#base/etcd-release.ts';
import { hasEtcd, hasOldEtcd } from '#remote/testing/etcd.ts';
import {
  type ClusterOptions,
  type Engine,
  startMember,
  type TestMember,
} from '../../support/cluster.ts';
import { builtEtcd } from '../../support/etcd-versions.ts';
import { inFull } from '../../support/full.ts';
import { hasPostgres } from '../../support/postgres.ts';
import { has, type ProgramName } from '../../support/programs/find.ts';

/** Whether to compare with a real etcd. COMPAT_TARGETS=raftdeck skips it. */
export const etcdWanted = wanted('etcd') && hasEtcd;
export const raftdeckWanted = wanted('raftdeck');
const databaseWanted = process.env.COMPAT_TARGETS !== undefined && wanted('database');

/** A comparison that could check only our side is skipped, not passed. */
export const NOT_COMPARED = 'there is no etcd to compare with';

/** The etcd release that our node reports. `npm run test:all` builds it. */
export const CURRENT_ETCD: string | undefined = wanted('etcd')
  ? builtEtcd(ETCD_RELEASE)
  : undefined;

/** Whether the installed etcd is 3.6 or later. */
const isInstalledNew = etcdWanted && !hasOldEtcd;

function wanted(engine: Engine): boolean {
  const list = process.env.COMPAT_TARGETS;
  return list === undefined || list.split(',').includes(engine);
}

/** A case drives one target, asserts what must hold on any server, and returns a transcript for comparison. */
export type CompatCase = (target: TestMember) => Promise<unknown>;

export interface CaseOptions extends TestOptions {
  /** Set if older versions of etcd behave differently, so that only the current one is compared. */
  currentOnly?: boolean;
}

/** Declares a case. */
export type Compat = (name: string, run: CompatCase, options?: CaseOptions) => void;

interface NamedCase {
  name: string;
  options: CaseOptions;
  run: CompatCase;
}

/** Waits for all promises even if one rejects, so that nothing keeps running after its case ends. */
async function together(...all: unknown[]): Promise<unknown[]> {
  await Promise.allSettled(all);
  return Promise.all(all);
}

/** The cases in which database-backed nodes behave differently, with the reasons. */
const OTHERWISE_ON_A_DATABASE = new Set([
  // Keys are limited to 2,600 bytes.
  'range: returns a 20 kB key with a 500 kB value',
  'reads, sorts and deletes keys of one megabyte as etcd does',
  // Nodes join and leave automatically and have no peer URLs.
  'member list, endpoint, alarm list and defrag report a healthy member as on etcd',
  'memberAdd returns the learner and all members, and memberRemove returns the remaining ones',
  're-adding the URLs of a removed member creates a member with a new ID',
  ...['memberAdd rejects invalid URLs', 'memberAdd rejects URLs in use and a second learner'],
  'memberPromote rejects a learner that never started, a voter and an unknown member',
  'memberRemove rejects an unknown member and the last voter',
  'memberUpdate changes the URLs, and rejects an unknown member and URLs in use',
  'moveLeader accepts the current leader, and rejects a learner and an unknown member',
  // The hash covers a member's entire state, including its log position.
  'Hash is stable until the next write',
  // The number of keys is an estimate.
  'counts key operations, including those in transactions',
]);

export interface SuiteOptions {
  /** `npm run test:all` also runs the suite on a database. */
  onDatabase?: boolean;
  /** False for a suite that runs only against the current etcd. */
  withInstalled?: boolean;
  /** False if `npm run test:all` does not also compare with the current etcd. */
  withCurrent?: boolean;
  /** The clients that the cases run. Without them the suite is skipped. */
  needs?: ProgramName[];
  /** Applies to the whole suite, for example `inFull`. */
  options?: TestOptions;
}

/**
 * Runs every case against our node and, if installed, a real etcd, and compares the transcripts. Both get the same
 * cases in the same order. Each case runs on both concurrently, because most cases spend their time waiting.
 * COMPAT_TARGETS=etcd,database runs any suite on PostgreSQL.
 */
export function compatSuite(
  title: string,
  flags: string[],
  define: (compat: Compat) => void,
  {
    needs = [],
    onDatabase = false,
    withInstalled = true,
    withCurrent = true,
    options: suiteOptions = {},
  }: SuiteOptions = {},
): void {
  const skip = !has(...needs);
  // etcd 3.6 removed the v2 API.
  const needsV2 = flags.some((flag) => flag.startsWith('--enable-v2'));
  const cases: NamedCase[] = [];
  define((name, run, options = {}) => cases.push({ name, options, run }));
  if (!databaseWanted && withInstalled)
    describe.skipIf(skip || (needsV2 && isInstalledNew))(title, suiteOptions, () =>
      compare('raftdeck', flags, cases),
    );
  if (!databaseWanted && withCurrent) {
    describe.skipIf(skip || CURRENT_ETCD === undefined)(
      `${title}, against etcd ${ETCD_RELEASE}`,
      inFull,
      () => compare('raftdeck', flags, cases, CURRENT_ETCD),
    );
  }
  if (!withInstalled || !(databaseWanted || onDatabase)) return;
  const possible = cases.filter(({ name }) => !OTHERWISE_ON_A_DATABASE.has(name));
  if (possible.length === 0 || needsV2) {
    it.skip(`${title}: not available on a database`);
    return;
  }
  describe.skipIf(skip || !hasPostgres)(`${title}, on PostgreSQL`, inFull, () =>
    compare('database', flags, possible),
  );
}

function compare(engine: Engine, flags: string[], cases: NamedCase[], current?: string): void {
  const isWanted = engine === 'database' || raftdeckWanted;
  const hasReference = etcdWanted || current !== undefined;
  const reference: ClusterOptions = current === undefined ? {} : { command: [current] };
  // etcd 3.7 no longer accepts the prefix.
  const theirFlags =
    current === undefined && !isInstalledNew
      ? flags
      : flags.map((flag) => flag.replace('--experimental-', '--'));
  let etcd: TestMember | undefined;
  let own: TestMember | undefined;
  beforeAll(async () => {
    await together(
      hasReference && startMember('etcd', theirFlags, reference).then((target) => (etcd = target)),
      isWanted && startMember(engine, flags).then((target) => (own = target)),
    );
  });
  afterAll(async () => {
    await etcd?.dispose();
    await own?.dispose();
  });
  if (!isWanted) it.skip('OURS SKIPPED by COMPAT_TARGETS');
  for (const {
    name,
    options: { currentOnly = false, ...options },
    run,
  } of cases) {
    it(name, options, async ({ skip }) => {
      const [theirs, ours] = await together(etcd && run(etcd), own && run(own));
      if (currentOnly && current === undefined) return;
      skip(etcd === undefined, NOT_COMPARED);
      if (own !== undefined) expect(ours).toEqual(theirs);
    });
  }
}
