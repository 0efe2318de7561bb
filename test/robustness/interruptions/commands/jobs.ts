/** The commands that run concurrently. Each has its own keys, so none has a reason to affect another. */
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Command } from '../system/app.ts';
import { sendSignal } from './places.ts';
import type { CommandRoute, Stage } from './stage.ts';

/** Enough for several transactions. */
const BULK_KEYS = 3_000;
/** An export of these overflows a pipe that is not read. */
const EXPORT_KEYS = 200;
const LARGE_VALUE = 'x'.repeat(3_000);

export interface JobContext {
  stage: Stage;
  route: CommandRoute;
  /** A name that no other job has. */
  name: string;
  prefix: string;
}

export interface Job {
  args: string[];
  /** What it needs for itself: its list of operations, or the lock of the data folder. */
  needs?: 'list' | 'folder';
  /** The flag that limits its time, and the unit of that flag's value. */
  limit?: readonly [flag: string, unit: string];
  /** Its output is not read until the fault has struck, as in a pager. */
  isPaged?: true;
  /** Defaults to false, so the round waits until the command has exited. */
  isAtWork?(command: Command): boolean;
  /** Lets a command finish that would otherwise run forever. */
  finish?(command: Command): Promise<void>;
  /** Returns whether the command has done all of its work. */
  isComplete(command: Command): boolean | Promise<boolean>;
}

export function countKeys({ route, prefix }: JobContext): number {
  const { history } = route.witness;
  return history.keysAt(prefix, history.revision).length;
}

function createKeys({ route, prefix }: JobContext, count: number, value = 'v'): Promise<number> {
  return route.witness.write(Array.from({ length: count }, (_, i) => [prefix + i, value]));
}

function keysCommand({ route }: JobContext, ...words: string[]): Pick<Job, 'args' | 'limit'> {
  return { args: ['keys', ...words, ...route.flags], limit: ['--command-timeout', 's'] };
}

export const JOBS = {
  async get(context) {
    await createKeys(context, 1, context.name);
    return {
      ...keysCommand(context, 'get', `${context.prefix}0`),
      isComplete: ({ stdout }) => stdout.trim() === context.name,
    };
  },
  async put(context) {
    return {
      ...keysCommand(context, 'put', `${context.prefix}0`, 'v'),
      isComplete: () => countKeys(context) === 1,
    };
  },
  async export(context) {
    await createKeys(context, EXPORT_KEYS, LARGE_VALUE);
    return {
      ...keysCommand(context, 'export', '--prefix', context.prefix),
      isPaged: true,
      isAtWork: ({ process }) => (process.stdout?.readableLength ?? 0) > 0,
      isComplete: ({ stdout }) => stdout.split(LARGE_VALUE).length - 1 === EXPORT_KEYS,
    };
  },
  async watch(context) {
    const revision = String(await createKeys(context, 1, 'first'));
    const { args } = keysCommand(context, 'watch', '--prefix', context.prefix, '--rev', revision);
    const isComplete = ({ stdout }: Command) => /first.*last/s.test(stdout);
    return {
      args,
      isAtWork: ({ stdout }) => stdout.includes('first'),
      async finish(command) {
        command.process.stdout?.on(
          'data',
          () => isComplete(command) && sendSignal(command, 'SIGINT'),
        );
        await createKeys(context, 1, 'last');
      },
      isComplete,
    };
  },
  async delete(context) {
    await createKeys(context, BULK_KEYS);
    return {
      ...keysCommand(context, 'delete', '--prefix', context.prefix, '--yes'),
      needs: 'list',
      isAtWork: () => countKeys(context) < BULK_KEYS,
      isComplete: () => countKeys(context) === 0,
    };
  },
  async import(context) {
    const file = join(context.stage.app.dir, `${context.name}.jsonl`);
    const line = (i: number) => `${JSON.stringify({ key: context.prefix + i, value: 'v' })}\n`;
    await writeFile(file, Array.from({ length: BULK_KEYS }, (_, i) => line(i)).join(''));
    return {
      ...keysCommand(context, 'import', file),
      needs: 'list',
      isAtWork: () => countKeys(context) > 0,
      isComplete: () => countKeys(context) === BULK_KEYS,
    };
  },
  async operations(context) {
    return {
      ...keysCommand(context, 'operations', '--json'),
      isComplete: (command) =>
        command.parseLines<{ isRunning: boolean }>().filter((one) => one.isRunning).length <= 1,
    };
  },
  async backup({ stage, route, name }) {
    const folder = join(stage.app.dir, name);
    return {
      args: ['backup', '--to', folder, ...route.flags],
      limit: ['--timeout', ''],
      isComplete: async ({ stdout }) =>
        (await readdir(folder)).some((file) => stdout.includes(file)),
    };
  },
  async 'edit connection'({ stage, name }) {
    const saving = stage.run([
      'connections',
      'add',
      name,
      '--endpoints',
      `unix://${join(stage.app.dir, name)}`,
      '--no-test',
    ]);
    if ((await saving.exit) !== 0) throw new Error(saving.stderr);
    const file = join(stage.app.dataDir, 'sockets.json');
    return {
      args: ['connections', 'edit', name, '--name', `${name}-edited`],
      needs: 'folder',
      isComplete: async () => (await readFile(file, 'utf8')).includes(`${name}-edited`),
    };
  },
} satisfies Record<string, (context: JobContext) => Promise<Job>>;

export type JobName = keyof typeof JOBS;
