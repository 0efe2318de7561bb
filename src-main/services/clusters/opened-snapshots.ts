import { createHash } from 'node:crypto';
import type { FileHandle } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { errorMessage } from '#base/errors.ts';
import { expandHome } from '#base/fs/home.ts';
import { Sequencer } from '#base/sequencer.ts';
import { SNAPSHOT_ENDPOINT } from '#base/snapshot-reports.ts';
import { findRequestsArtifact, findSnapshotArtifact } from '#base/test-artifacts.ts';
import { shownName } from '#common/escapes.ts';
import type { CallOutput, CallParsed } from '#contract/calls.ts';
import type { ClusterSummary, ClusterTraits } from '#contract/clusters/summary.ts';
import type { ContractError } from '#contract/errors.ts';
import type { LostSnapshot, OpenProgress } from '#contract/snapshots/info.ts';
import { clustersMessage } from '#messages/clusters.ts';
import { snapshotsMessage } from '#messages/snapshots.ts';
import { Access } from '#remote/access.ts';
import { isBackupOf } from '../backups/backup-record.ts';
import type { ArtifactRecording } from '../clients/artifact-recording.ts';
import { failure, toContractError } from '../shared/errors.ts';
import { openFile } from '../snapshots/files.ts';
import { type Loaded, loadSnapshot } from '../snapshots/load.ts';
import { parseSource, type SnapshotSource, whyLost } from '../snapshots/source.ts';
import { Uploads } from '../snapshots/uploads.ts';
import { Cluster } from './cluster.ts';
import { type ClusterContext, operationsDir } from './cluster-context.ts';

/** Each snapshot has a process and an index in memory. */
const MAX_SNAPSHOTS = 16;
/** A sort or a count over millions of keys delays the other requests. */
const TIMEOUT_MS = 30_000;
/** The workspace entry that holds a snapshot's source. */
const SOURCE_ENTRY = 'snapshot-source';

interface Opened extends Loaded {
  cluster: Cluster;
  /** Resolves once `info.checksum` is final. */
  verified: Promise<void>;
  crash?: ContractError;
}

type OpenInput = CallParsed<'snapshots.open'>;

/** Opens snapshot files as entries of the cluster list. The workspace records their sources until they are closed. */
export class OpenedSnapshots {
  readonly uploads = new Uploads();
  readonly #context: ClusterContext;
  readonly #opened = new Map<string, Opened>();
  /** The loads in progress. */
  readonly #loading = new Map<AbortController, Promise<unknown>>();
  /** Several windows may request the reopening. */
  readonly #reopening = new Sequencer();
  readonly #quitting = new AbortController();

  constructor(context: ClusterContext) {
    this.#context = context;
  }

  /** Throws NotFound, InvalidArgument, TooLarge, NoSpace, FailedPrecondition, Unavailable, AbortError. */
  async open(
    given: OpenInput,
    signal: AbortSignal,
    onProgress: (progress: OpenProgress) => void = () => {},
  ): Promise<ClusterSummary> {
    const input = given.upload === undefined ? resolveArtifacts(given) : given;
    const { path, entry, upload, openedFrom } = input;
    const file = upload === undefined ? await openFile(path) : this.uploads.take(upload.id);
    const controller = new AbortController();
    if (signal.aborted) controller.abort();
    signal.addEventListener('abort', () => controller.abort(), { once: true });
    const loading = this.#load(file, input, controller.signal, onProgress);
    this.#loading.set(controller, loading);
    const opened = await loading.finally(() => {
      this.#loading.delete(controller);
      return file.close();
    });
    await this.#setOrigin(opened, openedFrom);
    const { fileBytes, modifiedMs } = opened.info;
    const isUpload = upload !== undefined;
    await this.#record(opened.cluster.id, {
      path,
      entry,
      openedFrom,
      isUpload,
      fileBytes,
      modifiedMs,
    });
    if (input.verify) await opened.verified;
    return opened.cluster.monitor.summary();
  }

  /** Opens the recorded snapshots, and forgets those that are lost. A cancelled call forgets none. Throws AbortError. */
  reopen(cancelled: AbortSignal): Promise<CallOutput<'snapshots.reopen'>> {
    const signal = AbortSignal.any([cancelled, this.#quitting.signal]);
    const { workspace } = this.#context.preferences;
    return this.#reopening.take(async () => {
      const closed = workspace
        .named(SOURCE_ENTRY)
        .filter(({ clusterId }) => !this.#opened.has(clusterId));
      const lost: LostSnapshot[] = [];
      for (const { value } of closed) {
        const source = parseSource(value);
        const problem = source && (await this.#reopenOne(source, signal));
        signal.throwIfAborted();
        if (problem !== null) lost.push(problem);
      }
      for (const { clusterId } of closed) {
        if (!this.#opened.has(clusterId)) await this.#record(clusterId, null);
      }
      return { clusterIds: [...this.#opened.keys()], lost };
    });
  }

  /** Throws NotFound. */
  async close(id: string): Promise<void> {
    await this.#unload(id);
    if (!this.#opened.has(id)) await this.#record(id, null);
  }

  async #reopenOne(source: SnapshotSource, signal: AbortSignal): Promise<LostSnapshot | null> {
    const { path, entry, openedFrom } = source;
    const reason = await whyLost(source);
    if (reason !== null) return { path, reason };
    try {
      await this.open({ path, entry, openedFrom }, signal);
      return null;
    } catch (error) {
      signal.throwIfAborted();
      return { path, reason: 'failed', error: toContractError(error, this.#context.logger) };
    }
  }

  /** Returns the storage id of the cluster whose backup record names the file. */
  async backupOf(path: string): Promise<string | undefined> {
    const { clusters, registry, storageIds } = this.#context;
    for (const { id } of clusters.all()) {
      if (await isBackupOf(registry.dataDir, id, path)) return storageIds.of(id) ?? id;
    }
    return undefined;
  }

  /** Publishes what is known about the cluster that the file belongs to. A snapshot does not store that itself. */
  async #setOrigin({ info, cluster }: Opened, openedFrom: string | undefined): Promise<void> {
    const { clusters } = this.#context;
    Object.assign(info, { backupOf: await this.backupOf(info.path), openedFrom });
    if (clusters.find(cluster.id) === cluster) clusters.changed(cluster);
  }

  /** Null deletes all entries of the snapshot. A full data folder must not prevent reading a backup. */
  async #record(id: string, source: SnapshotSource | null): Promise<void> {
    const { preferences, logger } = this.#context;
    try {
      if (source === null) await preferences.workspace.forget(id);
      else await preferences.workspace.set(id, SOURCE_ENTRY, JSON.stringify(source));
    } catch (error) {
      logger.warn('cannot save the list of opened snapshots', { error: errorMessage(error) });
    }
  }

  async #unload(id: string): Promise<void> {
    const opened = this.#opened.get(id);
    if (opened === undefined) {
      const { name } = this.#context.clusters.get(id);
      throw failure('NotFound', snapshotsMessage('notOpen', { name }));
    }
    this.#opened.delete(id);
    this.#context.clusters.delete(id);
    opened.cluster.dispose();
    await opened.server.stop();
    await opened.cluster.values.setSchemas([], []);
  }

  /** Closes the snapshots for a shutdown, so they stay recorded. */
  async closeAll(): Promise<void> {
    this.#quitting.abort();
    for (const controller of this.#loading.keys()) controller.abort();
    await Promise.allSettled(this.#loading.values());
    await Promise.all([...this.#opened.keys()].map((id) => this.#unload(id)));
    await this.uploads.close();
  }

  async #load(
    file: FileHandle,
    { path, entry, upload }: OpenInput,
    signal: AbortSignal,
    onProgress: (progress: OpenProgress) => void,
  ): Promise<Opened> {
    const { size, mtimeMs } = await file.stat();
    const modifiedMs = upload?.modifiedMs ?? mtimeMs;
    const identity = JSON.stringify([path, size, modifiedMs, upload?.id, entry]);
    // The ids of other clusters have no underscore.
    const id = `snapshot_${createHash('sha256').update(identity).digest('hex').slice(0, 12)}`;
    if (this.#opened.get(id)?.crash !== undefined) await this.#unload(id);
    const known = this.#opened.get(id);
    if (known !== undefined) return known;
    if (this.#opened.size + this.#loading.size > MAX_SNAPSHOTS) {
      const message = snapshotsMessage('tooMany', { max: MAX_SNAPSHOTS });
      throw failure('FailedPrecondition', message, snapshotsMessage('tooManyHint'));
    }
    const isPrivate = upload !== undefined;
    const recording = isPrivate ? undefined : await readRequestsArtifact(expandHome(path), signal);
    const { server, info } = await loadSnapshot({
      file,
      path,
      entry,
      isPrivate,
      signal,
      onProgress,
    });
    // The same file was opened twice concurrently.
    const first = this.#opened.get(id);
    if (first === undefined)
      return this.#add(id, { server, info: { ...info, modifiedMs } }, recording);
    await server.stop();
    return first;
  }

  #add(id: string, { server, info }: Loaded, recording: ArtifactRecording | undefined): Opened {
    const { clusters, registry, times, logger } = this.#context;
    if (recording !== undefined) info.keptRequests = recording.facts;
    // Every kept snapshot has the same name, and its folder has that of the test cluster.
    const name = this.#freeName(shownName(basename(recording ? dirname(info.path) : info.path)));
    const traits = (): ClusterTraits => ({
      name,
      engine: null,
      throwAway: false,
      readOnly: true,
      guarded: false,
      color: null,
      group: null,
      snapshot: { ...info },
      startFailure: this.#opened.get(id)?.crash,
    });
    const access = new Access({ tunnel: server.tunnel, timeoutMs: TIMEOUT_MS }, times.clock);
    const target = { id, endpoints: [SNAPSHOT_ENDPOINT], access };
    const cluster = Cluster.remote(target, traits, operationsDir(registry, id), times);
    cluster.artifactRecording = recording?.withStore(cluster.etcd);
    const publish = () => {
      if (clusters.find(id) === cluster) clusters.changed(cluster);
    };
    const verify = async () => {
      if (info.checksum !== 'checking') return;
      const matches = await server.checksum;
      if (matches !== null) info.checksum = matches ? 'verified' : 'mismatch';
      publish();
    };
    const opened: Opened = { server, info, cluster, verified: verify() };
    void server.exited.then((error) => {
      opened.crash = toContractError(error, logger);
      publish();
    });
    this.#opened.set(id, opened);
    clusters.add(cluster);
    return opened;
  }

  /** Files from different folders often have the same name, such as snapshot.db. */
  #freeName(name: string): string {
    const taken = new Set(this.#context.clusters.all().map((cluster) => cluster.name));
    let free = name;
    for (let n = 2; taken.has(free); n++) free = `${name} (${n})`;
    return free;
  }
}

function resolveArtifacts(input: OpenInput): OpenInput {
  const path = expandHome(input.path);
  const snapshot = findSnapshotArtifact(path);
  return snapshot === path ? input : { ...input, path: snapshot };
}

/** Throws NotFound if the requests exist but cannot be read, and AbortError. */
async function readRequestsArtifact(
  snapshot: string,
  signal: AbortSignal,
): Promise<ArtifactRecording | undefined> {
  const path = findRequestsArtifact(snapshot);
  if (path === undefined) return undefined;
  const { ArtifactRecording } = await import('../clients/artifact-recording.ts');
  return ArtifactRecording.read(path, signal).catch((error: unknown) => {
    signal.throwIfAborted();
    throw failure('NotFound', clustersMessage('cannotRead', { path, cause: errorMessage(error) }));
  });
}
