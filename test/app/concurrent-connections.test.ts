/** Saves connections from several processes at once, as a provisioning tool does. */
import { join } from 'node:path';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { closedEndpoint } from '#base/testing/free-ports.ts';
import { runningApp } from '#hosts/cli/testing/running-app.ts';
import { inFull } from '../support/full.ts';
import { raftdeck, requireBuild, tempDir } from './raftdeck.ts';

beforeAll(requireBuild);

it.for(['closed', 'open'])('loses no change while the app is %s', inFull, async (state) => {
  const dataDir = join(await tempDir(), 'new', 'data');
  const app = state === 'open' ? await runningApp(dataDir) : null;
  onTestFinished(() => app?.close('stop'));
  const run = (line: string) =>
    raftdeck(['connections', ...line.split(' '), '--data-dir', dataDir]).exit;
  const at = `--endpoints ${await closedEndpoint()} --no-test`;
  const added = await Promise.all([...'abcdd'].map((name) => run(`add ${name} ${at} --read-only`)));
  expect(added.filter(({ code }) => code !== 0)).toMatchObject([
    { stderr: expect.stringContaining('there is already a cluster d') },
  ]);
  const edits = ['a --timeout 9', 'a --keepalive 20', 'b --no-read-only', 'c --no-read-only'];
  await Promise.all(edits.map((edit) => run(`edit ${edit} --no-test`)));
  const lines = (await run('list --json')).stdout.trim().split('\n');
  const saved = lines.map((line) => JSON.parse(line)).sort((a, b) => a.name.localeCompare(b.name));
  expect(saved).toMatchObject([
    { name: 'a', readOnly: true, timeoutSeconds: 9, keepAliveSeconds: 20 },
    { name: 'b', readOnly: false },
    { name: 'c', readOnly: false },
    { name: 'd', readOnly: true },
  ]);
});
