import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { expect, onTestFinished, test } from 'vitest';

/** Starts a detached server. It shares the standard output, which therefore stays open until both have exited. */
const RUNNER = `
import { spawn } from 'node:child_process';
import { surroundings } from '${new URL('./surroundings.ts', import.meta.url)}';
const env = surroundings();
const options = { env, detached: true, stdio: ['ignore', 'inherit', 'ignore'] };
const server = spawn(process.execPath, ['-e', 'setTimeout(() => {}, 120_000)'], options);
server.once('spawn', () => console.log(env.TMPDIR));
`;

test.runIf(process.platform === 'linux')(
  'Ctrl-C of a test run stops its detached servers and removes its temporary folder',
  async () => {
    const runner = spawn(process.execPath, ['--input-type=module', '-e', RUNNER]);
    onTestFinished(() => void runner.kill());
    const [folder] = await once(createInterface(runner.stdout), 'line');
    expect(existsSync(folder)).toBe(true);
    runner.kill('SIGINT');
    const [code] = await once(runner, 'close');
    expect({ code, hasFolder: existsSync(folder) }).toEqual({ code: 130, hasFolder: false });
  },
);
