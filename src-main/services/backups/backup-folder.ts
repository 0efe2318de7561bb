/**
 * The backups of one cluster in a folder that may hold other files too. A backup is written under a hidden name and
 * renamed once it is verified, so every file with a backup's name is complete.
 *
 *     raftdeck-SERIES-20261226T030000.000Z.db          a backup
 *     .raftdeck-SERIES.SCOPE.PID.RANDOM.partial        a download in progress
 *     .raftdeck-SERIES-20261226T030000.000Z.db.accepted   empty; that backup may replace older ones of another history
 */
import { createHash, randomBytes } from 'node:crypto';
import { mkdir, readdir, rename, stat, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { cleanUp } from '#base/fs/clean-up.ts';
import { checkPid, lastingPidScope } from '#base/fs/liveness.ts';
import { syncFolder } from '#base/fs/sync-folder.ts';
import { retryWhileHeld } from '#base/held-file.ts';

const BACKUP_SUFFIX = /^\d{8}T\d{6}\.\d{3}Z\.db$/;
const TIME_PARTS = /-(\d{4})(\d\d)(\d\dT\d\d)(\d\d)(\d\d\.\d{3}Z)\.db$/;
const ACCEPTED = '.accepted';
const ACCEPTED_SUFFIX = /^\d{8}T\d{6}\.\d{3}Z\.db\.accepted$/;
const PARTIAL_SUFFIX = /^([0-9a-f]{8})\.(\d{1,9})\.[0-9a-f]{8}\.partial$/;
/** A download expires after this long without a write, whatever has become of its process, so that none can fill the disk. */
const ABANDONED_MS = 3_600_000;
const MAX_LABEL_CHARS = 48;

const shortHash = (text: string): string =>
  createHash('sha256').update(text).digest('hex').slice(0, 8);

/** Returns whether a file belongs to the series of a backup. It may have been moved or compressed since. */
export function isInSeriesOf(backup: string, file: string): boolean {
  return basename(file).startsWith(`${basename(backup).replace(TIME_PARTS, '')}-`);
}

export class BackupFolder {
  readonly #dir: string;
  #stem: string;

  /** `identity` includes etcd's cluster ID, so that most different clusters under one label get separate series. */
  constructor(dir: string, label: string, identity: string) {
    const readable = label.replace(/[^A-Za-z0-9_.-]+/g, '-').slice(0, MAX_LABEL_CHARS);
    this.#dir = dir;
    this.#stem = `raftdeck-${readable}-${shortHash(`${label}\n${identity}`)}`;
  }

  /** Returns the series in `dir` that a backup belongs to. The backup itself may be in another folder. */
  static ofBackup(dir: string, backup: string): BackupFolder {
    const folder = new BackupFolder(dir, '', '');
    folder.#stem = basename(backup).replace(TIME_PARTS, '');
    return folder;
  }

  /** The start of the path of every backup in this series. */
  get series(): string {
    return join(this.#dir, this.#stem);
  }

  /** Creates the folder, deletes the downloads of killed runs, and returns the path for a new download. */
  async prepare(nowMs: number): Promise<string> {
    await mkdir(this.#dir, { recursive: true, mode: 0o700 });
    const prefix = `.${this.#stem}.`;
    for (const name of await this.#files(prefix, PARTIAL_SUFFIX)) {
      const [, scope, pid] = PARTIAL_SUFFIX.exec(name.slice(prefix.length)) ?? [];
      const path = join(this.#dir, name);
      const writtenMs = (await stat(path).catch(() => null))?.mtimeMs ?? nowMs;
      const isDead = checkPid({ pid: Number(pid), scope }) === 'exited';
      if (isDead || nowMs - writtenMs > ABANDONED_MS) await cleanUp(path);
    }
    const unique = `${lastingPidScope()}.${process.pid}.${randomBytes(4).toString('hex')}`;
    return join(this.#dir, `${prefix}${unique}.partial`);
  }

  /** Gives a verified download its final name, durably. Returns the path. */
  async publish(partial: string, atMs: number): Promise<string> {
    const time = new Date(atMs).toISOString().replace(/[-:]/g, '');
    const path = join(this.#dir, `${this.#stem}-${time}.db`);
    await retryWhileHeld(() => rename(partial, path));
    await syncFolder(this.#dir);
    return path;
  }

  /** Returns the newest backup that is not dated in the future. The time is the name's, because copying changes mtime. */
  async newest(nowMs: number): Promise<{ file: string; atMs: number } | undefined> {
    const dated = (await this.#backups()).map((file) => {
      const [, year, month, dayAndHour, minute, second] = TIME_PARTS.exec(file) ?? [];
      return { file, atMs: Date.parse(`${year}-${month}-${dayAndHour}:${minute}:${second}`) };
    });
    return dated.findLast(({ atMs }) => atMs <= nowMs);
  }

  /**
   * Returns the backups that `keep` does not cover. Backups dated after `latest` neither expire nor count, so that a
   * wrong clock or a concurrent run cannot remove the backup that was just made, or displace the ones before it.
   */
  async expired(latest: string, keep: number): Promise<string[]> {
    return (await this.#backups()).filter((path) => path <= latest).slice(0, -keep);
  }

  /** Returns the backups before `latest` that it has to continue, oldest first: those since the last acceptance. */
  async ancestors(latest: string): Promise<string[]> {
    const first = (await this.#accepted()).findLast((path) => path <= latest) ?? '';
    return (await this.#backups()).filter((path) => path >= first && path < latest);
  }

  /** Records that a new history starts with this backup, so that older backups expire as usual. */
  accept(backup: string): Promise<void> {
    return writeFile(this.#markerOf(backup), '', { mode: 0o600 });
  }

  /** Deletes the acceptances that no backup precedes any more. */
  async sweepAcceptances(): Promise<void> {
    const [oldest = ''] = await this.#backups();
    for (const path of await this.#accepted()) {
      if (path <= oldest) await cleanUp(this.#markerOf(path));
    }
  }

  #markerOf(backup: string): string {
    return join(this.#dir, `.${basename(backup)}${ACCEPTED}`);
  }

  async #accepted(): Promise<string[]> {
    const names = await this.#files(`.${this.#stem}-`, ACCEPTED_SUFFIX);
    return names.sort().map((name) => join(this.#dir, name.slice(1, -ACCEPTED.length)));
  }

  async #backups(): Promise<string[]> {
    const names = await this.#files(`${this.#stem}-`, BACKUP_SUFFIX);
    return names.sort().map((name) => join(this.#dir, name));
  }

  async #files(prefix: string, suffix: RegExp): Promise<string[]> {
    const entries = await readdir(this.#dir, { withFileTypes: true });
    const names = entries.filter((entry) => entry.isFile()).map(({ name }) => name);
    return names.filter(
      (name) => name.startsWith(prefix) && suffix.test(name.slice(prefix.length)),
    );
  }
}
