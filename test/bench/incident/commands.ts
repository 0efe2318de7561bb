/** The questions of `--incident` that an operator answers in a shell, with `keys changes` and `keys revert`. */
import type { EtcdConnection } from '#remote/connection.ts';
import { type KeySet, rangeOf } from '../remote/data.ts';
import type { CommandQuestionId } from './rows.ts';
import { deletedFolder, pushedConfigs, SCRIPTED_FOLDER, SETTING } from './store.ts';

export interface CommandJob {
  /** A command line for bash. */
  line: string;
  /** Repeats the damage if an earlier question has repaired it. It is not timed. */
  prepare?(etcd: EtcdConnection): Promise<unknown>;
  /** Throws unless the output or the store is right. */
  verify(etcd: EtcdConnection, stdout: string): Promise<void>;
}

/** `round` counts the runs of all builds. */
export const COMMAND_JOBS: Record<CommandQuestionId, (round: number) => CommandJob> = {
  'command-setting': () => ({
    line: 'raftdeck keys changes --search max-connections --limit 1',
    async verify(_, stdout) {
      if (!stdout.includes(`${SETTING.from} -> ${SETTING.to}`)) throw new Error(`listed ${stdout}`);
    },
  }),
  'command-three': (round) => ({
    line: `raftdeck keys changes /service/ | grep 'changed .*-${round}/config' | raftdeck keys revert - --prefix /service/ --yes`,
    async prepare(etcd) {
      for (const { key, to } of pushedConfigs(round)) {
        if ((await read(etcd, key)) === to) continue;
        await etcd.put({ key: Buffer.from(key), value: Buffer.from(to) });
      }
    },
    async verify(etcd) {
      for (const { key, from } of pushedConfigs(round)) {
        const value = await read(etcd, key);
        if (value !== from) throw new Error(`${key} is ${value}`);
      }
    },
  }),
  'command-folder': (round) => restoreJob(deletedFolder(round)),
  'command-deletions': () => restoreJob(SCRIPTED_FOLDER),
};

/** Neither command has a prefix, which is the expensive case: each of them lists all keys of the store. */
function restoreJob(folder: KeySet): CommandJob {
  return {
    line: `raftdeck keys changes --deleted | grep ${folder.prefix} | raftdeck keys revert - --deleted --yes`,
    prepare: (etcd) => etcd.deleteRange(rangeOf(folder)),
    async verify(etcd) {
      const { count } = await etcd.range({ ...rangeOf(folder), countOnly: true });
      if (count !== folder.count) throw new Error(`${count} keys were restored`);
    },
  };
}

async function read(etcd: EtcdConnection, key: string): Promise<string> {
  return String((await etcd.range({ key: Buffer.from(key) })).kvs[0]?.value);
}
