import { expect, it } from 'vitest';
import { runInProcess } from './testing/in-process.ts';

const EXEC = 'raftdeck exec --cluster NAME -- etcdctl';
const CHECK_SNAPSHOT =
  'to check a snapshot, use raftdeck keys usage --snapshot FILE, which exits with 3 if it is damaged';

it("names every subcommand of members in the hints for etcdctl's commands", async () => {
  const { stdout } = await runInProcess(['members', '--help']);
  const names = stdout.match(/(?<=^ {2})[a-z-]+(?= \[options\])/gm) ?? [];
  expect(names).toContain('update');
  let hints = '';
  for (const command of ['member', 'move-leader']) hints += (await runInProcess([command])).stderr;
  for (const name of names) expect(hints).toContain(name);
});

it.each([
  ['health', 'use raftdeck status'],
  ['endpoint status', 'use raftdeck status'],
  ['endpoint health', 'use raftdeck status'],
  ['leases revoke 694d', 'use raftdeck exec --cluster NAME -- etcdctl lease revoke …'],
  ['leases --cluster prod 694d', `for one lease, use: ${EXEC} lease timetolive 694d --keys`],
  ['leases show 694d', `for one lease, use: ${EXEC} lease timetolive ID --keys`],
  ['backup verify prod.db', CHECK_SNAPSHOT],
  ['snapshot status prod.db', CHECK_SNAPSHOT],
  ['members add etcd-2', 'see raftdeck members add --help'],
  ['keys del /a --bogus', 'see raftdeck keys delete --help'],
])('answers "%s" with "%s"', async (line, hint) => {
  const { code, stderr } = await runInProcess(line.split(' '));
  expect([code, stderr.split('\n')[1]]).toEqual([2, `hint: ${hint}`]);
});
