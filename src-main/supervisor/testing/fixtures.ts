import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { CONTROL_FLAG } from '#base/node-control.ts';

export async function tempDir(): Promise<string> {
  const dir = await mkdtemp(join(tmpdir(), 'raftdeck-supervisor-'));
  onTestFinished(() => rm(dir, { recursive: true, force: true }));
  return dir;
}

/**
 * A stand-in for a node, which listens on its client port and behaves as its mode file specifies. Tests use it for
 * failures that a real node must never have.
 */
const FAKE_NODE = `
import { createServer } from 'node:net';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
const flag = (name) => process.argv[process.argv.indexOf(name) + 1];
const mode = () => readFileSync(process.env.RAFTDECK_TEST_MODE_FILE, 'utf8').trim();
if (mode() === 'crash') { console.error('boom: disk on fire'); process.exit(7); }
if (mode() === 'config') { console.error('bad flag'); process.exit(2); }
if (mode() === 'stubborn') process.on('SIGTERM', () => {});
if (mode() === 'serve') process.on('SIGTERM', () => process.exit(0));
const port = Number(new URL(flag('--listen-client-urls')).port);
createServer((socket) => socket.destroy()).listen(port, '127.0.0.1', () => {
  if (!process.argv.includes('${CONTROL_FLAG}')) return;
  mkdirSync(flag('${CONTROL_FLAG}'), { recursive: true });
  writeFileSync(flag('${CONTROL_FLAG}') + '/listening', '');
});
`;

export type FakeMode = 'serve' | 'crash' | 'config' | 'stubborn';

export interface FakeNode {
  entry: string;
  env: NodeJS.ProcessEnv;
  setMode(mode: FakeMode): Promise<void>;
}

export async function fakeNode(dir: string, mode: FakeMode): Promise<FakeNode> {
  const entry = join(dir, 'fake-node.mjs');
  const modeFile = join(dir, 'mode');
  await writeFile(entry, FAKE_NODE);
  const setMode = (next: FakeMode) => writeFile(modeFile, next);
  await setMode(mode);
  return { entry, env: { ...process.env, RAFTDECK_TEST_MODE_FILE: modeFile }, setMode };
}
