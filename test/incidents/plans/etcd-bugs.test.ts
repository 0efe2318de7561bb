/** Runs the commands that avoid a bug of etcd on a version that has it. */
import { expect, test } from 'vitest';
import { closedEndpoint } from '#base/testing/free-ports.ts';
import { inFull } from '../../support/full.ts';
import { programPath } from '../../support/programs/find.ts';
import { PROGRAMS, Upgrader } from './upgrader.ts';

test.runIf(PROGRAMS['3.4'])('promotes with authentication only at the leader', inFull, async () => {
  const upgrader = await Upgrader.start('3.4', 3, { 'bcrypt-cost': '4' });
  const { shell, members } = upgrader;
  const [given, hidden, routable] = members;
  await hidden.stop();
  hidden.flags['advertise-client-urls'] = `http://${await closedEndpoint()}`;
  await hidden.start();
  const [, id] = await upgrader.addLearner();
  for (const args of ['user add root:pw', 'auth enable']) {
    await shell.succeed(`${programPath('etcdctl')} --endpoints ${given.clientUrl} ${args}`);
  }
  const promoteUnder = async (leader: string) => {
    await shell.succeed(upgrader.line(`members move-leader ${leader} --user root:pw`));
    return shell.paste(upgrader.line(`members promote ${id} --force --user root:pw`, [given]));
  };
  expect((await promoteUnder(hidden.name)).stderr).toContain('only at the leader');
  expect(await promoteUnder(routable.name)).toMatchObject({ code: 0 });
  expect(members.map((member) => member.count(/error promoting member/))).toEqual([0, 0, 0]);
});

test.runIf(PROGRAMS['3.7'])(
  'reclaims without losing the keys that the last revision recreated',
  inFull,
  async () => {
    const upgrader = await Upgrader.start('3.7', 1);
    const [key, range_end] = [btoa('/key/1'), btoa('\0')];
    const puts = [key, btoa('/key/2')].map((one) => ({ request_put: { key: one } }));
    const body = JSON.stringify({
      success: [{ request_delete_range: { key, range_end } }, ...puts],
    });
    const response = await fetch(`${upgrader.members[0].clientUrl}/v3/kv/txn`, {
      method: 'POST',
      body,
    });
    const { header } = (await response.json()) as { header: { revision: string } };
    const result = await upgrader.shell.succeed(upgrader.line('storage reclaim --yes --json'));
    await upgrader.install('3.7');
    await upgrader.expectIntact('3.7');
    expect(JSON.parse(result).compactedTo).toBe(Number(header.revision) - 1);
  },
);
