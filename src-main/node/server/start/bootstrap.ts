import { join } from 'node:path';
import { idToHex } from '#base/bytes.ts';
import { CodedError } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import type { Member } from '#proto/etcd/rpc.ts';
import type { ConfState, HardState } from '#proto/raftdeck/raft.ts';
import { type BatchingStateMachine, createStateMachine } from '../../apply/state-machine.ts';
import { restoreState } from '../../bolt/from-etcd.ts';
import { RESTORED_MEMBER, restoredCluster } from '../../config/etcd-folder.ts';
import type { NodeConfig } from '../../config.ts';
import type { NodeIo } from '../../io.ts';
import { clusterId, memberId } from '../../membership/identity.ts';
import type { RaftRestore } from '../../raft/types.ts';
import { META_APPLIED } from '../../storage/schema/meta.ts';
import type { StateStore } from '../../storage/types.ts';
import type { WalGroupState, WalMetadata, WriteAheadLog } from '../../wal/types.ts';
import { createWal, openWal, walExists } from '../../wal/wal.ts';
import { type NodeMarker, readMarker, writeMarker } from './data-dir.ts';
import { checkHasData, forceNewCluster } from './force-new-cluster.ts';
import { joinCluster } from './join.ts';
import { loggedUrls } from './logged-urls.ts';
import { selfId, whyForeign } from './ownership.ts';

/** The only Raft group that a node currently runs. */
export const GROUP = 0;

export interface Opened {
  identity: WalMetadata;
  wal: WriteAheadLog;
  store: StateStore;
  state: BatchingStateMachine;
  restore: RaftRestore;
}

/** The delay for deferred startup work. By then a single node has a leader, and a cluster almost has one. */
const AFTER_START_MS = 1_000;

const EMPTY_HARD_STATE: HardState = { term: 0, vote: 0n, commit: 0 };

/** The log entry that represents the initial configuration. */
const FIRST = { index: 1, term: 1 };

export function emptyConfState(voters: bigint[]): ConfState {
  return { voters, learners: [], votersOutgoing: [], learnersNext: [], autoLeave: false };
}

/**
 * Opens the data folder, or initializes it from the initial cluster. An unusable folder causes a CodedError with a
 * hint, and is left unchanged.
 */
export async function openNode(config: NodeConfig, io: NodeIo, logger: Logger): Promise<Opened> {
  const { disk, schedule } = io;
  disk.claim(config.dataDir);
  const marker = await readMarker(disk.files, config.dataDir);
  if (marker?.removed === true && !config.forceNewCluster) throw memberRemoved();
  const walDir = join(config.dataDir, 'member', 'wal');
  const stateDir = join(config.dataDir, 'member', 'state');
  await disk.files.makeFolder(stateDir);
  // Take the store's lock first, because a second process on the same folder must not even read the log.
  const store = await disk.openStore(stateDir);
  try {
    // Restore before anything loads the state. After an interrupted first start, the state may already be restored.
    const isEmpty = marker === undefined && store.get('meta', META_APPLIED) === undefined;
    const fromEtcd = marker === undefined ? await restoredByEtcd(config, io) : undefined;
    const file = fromEtcd?.file ?? config.restoreFrom;
    if (file !== undefined && isEmpty) {
      const restored = await restoreState(store, file, { isSameFile: fromEtcd !== undefined });
      logger.info('restored from a snapshot', { file, ...restored });
    }
    const later = (task: () => void) => void io.clock.setTimer(AFTER_START_MS, task);
    const state = createStateMachine(store, { schedule, later });
    if (marker === undefined) {
      const joins = config.initialClusterState === 'existing';
      const beginning =
        fromEtcd?.beginning ??
        (joins ? await enterCluster(config, io, logger) : foundCluster(config));
      return await createNew(config, io, beginning, walDir, store, state);
    }
    // The marker is written last, so a log must have existed. Without the log a member could vote twice in a term.
    if (!(await walExists(walDir, disk))) throw logMissing(walDir);
    return await reopen(config, io, logger, marker, walDir, store, state);
  } catch (error) {
    await store.close();
    throw error;
  }
}

function memberRemoved(): CodedError {
  return new CodedError('MemberRemoved', 'this member has been removed from the cluster', {
    hint: 'To rejoin, delete its data folder, add it as a new member, and start it.',
  });
}

function logMissing(walDir: string): CodedError {
  return new CodedError('WalMissing', `${walDir} has no write-ahead log`, {
    hint: 'Restore the log, or remove this member from the cluster, delete its data folder, and add it again.',
  });
}

/** The initial state of a first start. */
interface Beginning {
  /** The cluster token that later starts must use. A restored folder does not record its token. */
  token?: string;
  identity: WalMetadata;
  members: Member[];
  confState: ConfState;
  hardState: HardState;
  /** The log entry that represents the configuration. */
  at: { index: number; term: number };
}

/**
 * All founding members start with the same configuration, which no entry carries. It counts as the first log entry
 * (etcd has one entry per founding member), so the log always starts after it, and a member that joins later receives
 * the configuration in a snapshot.
 */
function foundCluster(config: NodeConfig): Beginning {
  const members = config.initialCluster.map(
    ({ name, peerUrls }): Member => ({
      ID: memberId(peerUrls, config.initialClusterToken),
      name,
      peerURLs: peerUrls,
      clientURLs: [],
      isLearner: false,
    }),
  );
  const id = clusterId(config.initialCluster, config.initialClusterToken);
  const identity = { clusterId: id, memberId: selfId(config) };
  return { ...founding(identity, members), token: config.initialClusterToken };
}

function founding(identity: WalMetadata, members: Member[]): Beginning {
  return {
    identity,
    members,
    confState: emptyConfState(members.map(({ ID }) => ID).sort((a, b) => (a < b ? -1 : 1))),
    hardState: { term: FIRST.term, vote: 0n, commit: FIRST.index },
    at: FIRST,
  };
}

/**
 * Returns the database and the cluster in a folder from `etcdutl snapshot restore`, if this is one. As in etcd, the
 * members and IDs come from the folder, and the --initial-cluster flags are not needed.
 */
async function restoredByEtcd(
  config: NodeConfig,
  io: NodeIo,
): Promise<{ file: string; beginning: Beginning } | undefined> {
  if (!(await io.disk.files.list(config.dataDir)).includes(RESTORED_MEMBER)) return undefined;
  const dir = join(config.dataDir, RESTORED_MEMBER);
  const restored = restoredCluster(dir);
  if (restored === undefined) {
    throw new CodedError('DataDirUnusable', `${dir} is not a complete restored snapshot`, {
      hint: 'Remove the data folder and run `etcdutl snapshot restore` again.',
    });
  }
  const { identity, members: listed } = restored;
  // A sole member is usually restored with etcd's default peer URL, at which later members could not reach it.
  const isAlone = listed.length === 1 || config.forceNewCluster;
  const members = isAlone ? [selfAs(identity.memberId, config)] : listed;
  return { file: join(dir, 'snap', 'db'), beginning: founding(identity, members) };
}

function selfAs(ID: bigint, { name, initialAdvertisePeerUrls }: NodeConfig): Member {
  return { ID, name, peerURLs: initialAdvertisePeerUrls, clientURLs: [], isLearner: false };
}

/** A joining member knows only the member list. It cannot vote until the leader's snapshot brings the configuration. */
async function enterCluster(config: NodeConfig, io: NodeIo, logger: Logger): Promise<Beginning> {
  const { clusterId, memberId, members } = await joinCluster(config, io, logger);
  return {
    identity: { clusterId, memberId },
    token: config.initialClusterToken,
    members,
    confState: emptyConfState([]),
    hardState: EMPTY_HARD_STATE,
    at: { index: 0, term: 0 },
  };
}

async function createNew(
  config: NodeConfig,
  io: NodeIo,
  { identity, token, members, confState, hardState, at }: Beginning,
  walDir: string,
  store: StateStore,
  state: BatchingStateMachine,
): Promise<Opened> {
  // An interrupted first start may have bootstrapped the state already.
  if (state.appliedIndex === 0) state.bootstrap(confState, members, at.index, at.term);
  store.endBatch();
  await store.flush();
  const initial = [{ group: GROUP, hardState, snapshot: { ...at, confState } }];
  const wal = await createWal(walDir, identity, initial, io.disk);
  // The marker is written last: a start without it begins again, and a start with it finds everything in place.
  await writeMarker(io.disk.files, config.dataDir, markerFor(config, identity, token));
  const restore: RaftRestore = {
    hardState,
    confState,
    snapshot: at,
    entries: [],
    applied: at.index,
  };
  return { identity, wal, store, state, restore };
}

function markerFor(
  config: NodeConfig,
  identity: WalMetadata,
  token: string | undefined,
): NodeMarker {
  const startedAs = selfId(config);
  return {
    format: 1,
    name: config.name,
    clusterId: idToHex(identity.clusterId),
    memberId: idToHex(identity.memberId),
    ...(token !== undefined && { token }),
    ...(startedAs !== identity.memberId && { startedAs: idToHex(startedAs) }),
  };
}

async function reopen(
  config: NodeConfig,
  io: NodeIo,
  logger: Logger,
  marker: NodeMarker,
  walDir: string,
  store: StateStore,
  state: BatchingStateMachine,
): Promise<Opened> {
  const { wal, recovery } = await openWal(walDir, io.disk);
  if (recovery.tornBytes > 0) {
    logger.warn('truncated a torn tail of the write-ahead log', { bytes: recovery.tornBytes });
  }
  if (state.members().length === 0) {
    await wal.close();
    throw new CodedError(
      'StateMissing',
      `${config.dataDir}/member/state is empty but there is a log`,
      {
        hint: 'Restore the state, or remove this member from the cluster, delete its data folder, and add it again.',
      },
    );
  }
  const group = recovery.groups.get(GROUP);
  if (group === undefined) throw logMissing(walDir);
  const logged = loggedUrls(group.entries, state.appliedIndex);
  const { memberId } = recovery.metadata;
  // The surviving folder is often recovered on another host, with other flags.
  const isForced = config.forceNewCluster || marker.forcing === true;
  const foreign = isForced
    ? undefined
    : whyForeign(config, marker, memberId, state.members(), logged);
  if (foreign !== undefined) {
    await wal.close();
    throw new CodedError(
      'DataDirForeign',
      `data folder ${config.dataDir} belongs to member ${idToHex(memberId)}${foreign}`,
      { hint: 'Use its original peer URLs and cluster token, or another --data-dir.' },
    );
  }
  if (state.isRemoved(memberId) && !isForced) {
    await wal.close();
    throw memberRemoved();
  }
  let restore = await reconcile(wal, group, state);
  if (isForced) {
    checkHasData(state);
    const others = state.members().filter(({ ID }) => ID !== memberId);
    // If the recovery uses another token, later starts may use either one.
    const token = marker.token === config.initialClusterToken ? marker.token : undefined;
    const forced = markerFor(config, recovery.metadata, token);
    await writeMarker(io.disk.files, config.dataDir, { ...forced, forcing: true });
    await forceNewCluster(selfAs(memberId, config), restore, state, store);
    restore = await reconcile(wal, group, state);
    await writeMarker(io.disk.files, config.dataDir, forced);
    logger.warn('forced a new cluster; remove --force-new-cluster before adding members', {
      removed: others.map(({ ID, name }) => name || idToHex(ID)),
      revision: state.revision,
    });
  }
  logger.info('restarted from disk', {
    applied: restore.applied,
    commit: restore.hardState.commit,
    lastIndex: restore.entries.at(-1)?.index ?? restore.snapshot.index,
    term: restore.hardState.term,
  });
  return { identity: recovery.metadata, wal, store, state, restore };
}

/**
 * Reconciles the log with the state. Normally the log extends past the applied index. Only a crash between installing a
 * snapshot and writing its marker leaves the state ahead. The state is then authoritative, and the log restarts after
 * it.
 */
async function reconcile(
  wal: WriteAheadLog,
  group: WalGroupState,
  state: BatchingStateMachine,
): Promise<RaftRestore> {
  const applied = state.appliedIndex;
  const confState = state.confState ?? group.snapshot.confState;
  const commit = Math.max(group.hardState.commit, applied, group.snapshot.index);
  if (applied < group.snapshot.index) {
    throw new CodedError(
      'StateBehindLog',
      `the state holds entries up to ${applied}, the log starts after ${group.snapshot.index}`,
      {
        hint: 'The state folder was replaced by an older one. Restore the newest one, or rejoin the cluster.',
      },
    );
  }
  const at = group.entries[applied - group.snapshot.index - 1];
  const covered = applied === group.snapshot.index || at?.term === state.appliedTerm;
  if (!covered) {
    const mark = { index: applied, term: state.appliedTerm, confState };
    const hardState = {
      ...group.hardState,
      term: Math.max(group.hardState.term, state.appliedTerm),
      commit: applied,
    };
    await wal.append([{ group: GROUP, hardState, snapshot: mark }]);
    return {
      hardState,
      confState,
      snapshot: { index: applied, term: state.appliedTerm },
      entries: [],
      applied,
    };
  }
  const last = group.entries.at(-1)?.index ?? group.snapshot.index;
  return {
    hardState: { ...group.hardState, commit: Math.min(commit, last) },
    confState,
    snapshot: { index: group.snapshot.index, term: group.snapshot.term },
    entries: group.entries,
    applied,
  };
}
