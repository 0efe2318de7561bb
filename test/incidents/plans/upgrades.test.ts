/** Stages the failures of an upgrade on real etcd, and follows the printed steps to the end. */
import { spawnSync } from 'node:child_process';
import { appendFileSync, cpSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { UPGRADES } from '#remote/etcd-facts.ts';
import { inFull } from '../../support/full.ts';
import { programPath } from '../../support/programs/find.ts';
import { issue, replacePeerAuthority, withCertificates } from '../certificates.ts';
import type { Member } from '../startup/lab.ts';
import { Shell } from './shell.ts';
import { obstaclesOf, PROGRAMS, Upgrader } from './upgrader.ts';

/** No running member shows that its folder has no v2 data. */
const CLEAN_3_5 = { 'v2-data': 'unknown' };

async function enableDowngrade(upgrader: Upgrader, version: string): Promise<void> {
  for (const member of upgrader.members) await member.logs(/updated storage version/);
  await upgrader.requestDowngrade('enable', version);
  for (const member of upgrader.members) {
    const etcd = upgrader.lab.connect(member);
    await until('the storage is downgraded', async () => {
      const { downgradeInfo, storageVersion } = await etcd.status(member.clientUrl);
      return downgradeInfo?.enabled && storageVersion === `${version}.0`;
    });
  }
}

/** Restores a backup with 3.4. All members get new IDs, and the last one also a new peer URL. */
async function restoreOn34(): Promise<Upgrader> {
  const upgrader = await Upgrader.start('3.4', 3);
  const { shell, members, lab } = upgrader;
  // These tests install 3.6 without the check, which a v2 request in the WAL would prevent.
  upgrader.isProbed = false;
  await shell.succeed(upgrader.line('backup --to saved'));
  await Promise.all(members.map((member) => member.stop('SIGKILL')));
  const [{ peerUrl }] = await lab.prepare(1);
  Object.assign(members[2].flags, {
    'listen-peer-urls': peerUrl,
    'initial-advertise-peer-urls': peerUrl,
  });
  const cluster = members.map((member) => `${member.name}=${member.peerUrl}`).join();
  for (const member of members) {
    rmSync(member.dataDir, { recursive: true });
    const own = `--name ${member.name} --data-dir ${member.dataDir} --initial-advertise-peer-urls ${member.peerUrl}`;
    await shell.succeed(
      `${programPath('etcdctl')} snapshot restore saved/*.db ${own} --initial-cluster ${cluster} --initial-cluster-token new`,
    );
  }
  await Promise.all(members.map((member) => member.start()));
  await upgrader.awaitClusterVersion('3.4');
  await upgrader.install('3.5.4');
  await upgrader.awaitClusterVersion('3.5');
  return upgrader;
}

/** Returns the log of a start that must fail. It runs on a copy of the data, and the member then continues. */
async function failOn(version: string, member: Member, without = ''): Promise<string> {
  const { program, dataDir } = member;
  const flags = { ...member.flags };
  await member.stop();
  cpSync(dataDir, `${dataDir}-copy`, { recursive: true });
  member.flags['data-dir'] = `${dataDir}-copy`;
  delete member.flags[without];
  member.program = PROGRAMS[version];
  const { lastLog } = await member.fail();
  member.program = program;
  Object.assign(member.flags, flags);
  await member.start();
  return lastLog;
}

describe.runIf(Object.values(PROGRAMS).every(Boolean))(
  'an upgrade',
  { ...inFull, timeout: 600_000 },
  () => {
    test.each(Object.entries(UPGRADES))(
      'from %s removes the flags in the table',
      (from, { to, removedFlags }) => {
        const run = (version: string, flag: string) =>
          spawnSync(PROGRAMS[version] as string, [`--${flag}`, '--help'], { encoding: 'utf8' });
        const isDefined = (version: string, flag: string) =>
          !run(version, flag.includes('=') ? flag : `${flag}=1`).stderr.includes('not defined');
        const documented = (version: string): string[] =>
          run(version, 'help').stdout.match(/(?<=^ +--)[\w-]+/gm) ?? [];
        const kept = documented(to);
        const gone = documented(from).filter(
          (flag) => !kept.includes(flag) && isDefined(from, flag) && !isDefined(to, flag),
        );
        expect(gone).not.toEqual([]);
        expect(Object.keys(removedFlags)).toEqual(expect.arrayContaining(gone));
        for (const [flag, replacement] of Object.entries(removedFlags)) {
          expect(isDefined(to, flag), flag).toBe(flag.includes('='));
          if (replacement)
            expect(isDefined(from, replacement) && isDefined(to, replacement), replacement).toBe(
              true,
            );
        }
      },
    );

    test('of a clean cluster goes from 3.4 to 3.7, although /health has written v2 requests', async () => {
      const upgrader = await Upgrader.start('3.4', 3, {}, { ETCD_LOGGER: 'capnslog' });
      for (const version of ['3.5', '3.6', '3.7']) {
        const report = await upgrader.check();
        expect([report.code, obstaclesOf(report)], JSON.stringify(report.checks)).toEqual(
          version === '3.6' ? [2, CLEAN_3_5] : [0, {}],
        );
        if (version === '3.5') expect(report.summary).toContain('ETCD_LOGGER=capnslog');
        if (version === '3.6') {
          expect(await failOn('3.6', upgrader.members[0])).toContain('disallowed v2 WAL');
        }
        await upgrader.finish(report, version);
      }
      expect(upgrader.fallbacks).toEqual(['snapshot-v2']);
      expect(await upgrader.check()).toMatchObject({ code: 2, target: null, steps: [] });
    });

    test('waits until a variable no longer turns the v2 API on', async () => {
      const upgrader = await Upgrader.start('3.5', 3, {}, { ETCD_ENABLE_V2: 'true' });
      // The other members are found through the member list.
      const report = await upgrader.check(upgrader.line('doctor --upgrade', [upgrader.members[0]]));
      expect([report.code, obstaclesOf(report)]).toEqual([1, { flags: 'no', 'v2-data': 'no' }]);
      await upgrader.finish(await upgrader.follow(report), '3.6');
      expect(upgrader.fallbacks).toEqual([]);
    });

    test('waits for the cure of v2 keys that are hidden while the v2 API is off', async () => {
      const upgrader = await Upgrader.start('3.5', 1, { 'enable-v2': 'true' });
      const [member] = upgrader.members;
      await fetch(`${member.clientUrl}/v2/keys/k?value=v`, { method: 'PUT' });
      delete member.flags['enable-v2'];
      await upgrader.install('3.5');
      await upgrader.finish(await upgrader.check(), '3.6');
      expect(upgrader.fallbacks).toEqual(['snapshot-v2', 'clear-v2']);
    });

    test('waits for peer certificates, or their own CA, that have expired since the members connected', async () => {
      const command = [PROGRAMS['3.6'] as string] as const;
      const scene = await withCertificates(Array(3).fill({ peer: {} }), { command });
      const shell = new Shell();
      const check = async () => {
        const route = `--endpoints ${scene.endpoints} --cacert ${scene.ca}`;
        const { code, stdout } = await shell.paste(shell.line(`doctor --upgrade ${route}`));
        return `${code} ${stdout}`;
      };
      for (const member of scene.cluster.members) issue(member, 'peer', { daysLeft: -1 });
      expect(await check()).toMatch(/^1 Do not upgrade.*Certificate has expired.*peer/s);
      for (const member of scene.cluster.members) issue(member, 'peer');
      expect(await check()).toMatch(/^0 The cluster can be upgraded to etcd 3\.7\./);

      const authority = replacePeerAuthority(scene.cluster.members, { daysLeft: -1 });
      expect(await check()).toMatch(/^2 .*The CA of the peer certificate.*peer-trusted-ca-file/s);
      appendFileSync(scene.ca as string, authority);
      expect(await check()).toMatch(/^1 Do not upgrade.*Certificate has expired.*The CA/s);
    });

    test('waits for the cure of the stale members that a restore has left', async () => {
      const upgrader = await restoreOn34();
      const [first] = upgrader.members;
      expect(obstaclesOf(await upgrader.check())).toEqual({
        ...CLEAN_3_5,
        path: 'no',
        members: 'no',
      });
      await first.stop();
      const folder = await upgrader.shell.paste(
        upgrader.shell.line(`doctor --member-dir ${first.dataDir}`),
      );
      expect(folder.stdout).toContain('stale members');
      await upgrader.install('3.6', [first]);
      expect((await upgrader.lab.connect(first).memberList()).members).toHaveLength(6);
      const cured = await upgrader.follow(await upgrader.check());
      expect(obstaclesOf(cured), JSON.stringify(cured.checks)).toEqual(CLEAN_3_5);
      await upgrader.finish(cured, '3.6');
    });

    test('that took stale members to 3.6 is repaired without a crash', async () => {
      const upgrader = await restoreOn34();
      await upgrader.install('3.6');
      const report = await upgrader.check(upgrader.line('doctor'));
      const found = report.findings.filter(({ id }) => id.startsWith('member-'));
      expect(found.map(({ id }) => id)).toEqual(Array(3).fill('member-stale'));
      for (const { member } of found) {
        const removal = await upgrader.shell.paste(
          upgrader.line(`members remove ${member} --yes --force`),
        );
        expect(removal.stderr).toContain('is a stale member');
      }
      expect(obstaclesOf(await upgrader.check())).toEqual({ members: 'no' });
      await upgrader.follow(report);
      await upgrader.finish(await upgrader.check(), '3.7');
    });

    test('removes a member that may be stale from 3.6 only with the printed confirmation', async () => {
      // With this flag, the client port does not serve /debug/vars.
      const flags = { 'listen-client-http-urls': 'http://127.0.0.1:0' };
      const upgrader = await Upgrader.start('3.6', 3, flags);
      const { shell, members } = upgrader;
      const dead = members.pop() as Member;
      await dead.stop();
      await upgrader.lab.keys(members[0]);
      const { stderr } = await shell.paste(upgrader.line(`members remove ${dead.name} --yes`));
      const [command = ''] = /members remove \w+ --prepared/.exec(stderr) ?? [];
      expect(command, stderr).not.toBe('');
      await shell.succeed(upgrader.line(`${command} --yes`));
      await upgrader.expectIntact('3.6');
    });

    test('waits for the cure of promotions that were not stored', async () => {
      const upgrader = await Upgrader.start('3.5.4', 1);
      while (upgrader.members.length < 3) {
        const [member, id] = await upgrader.addLearner();
        await upgrader.shell.succeed(upgrader.line(`members promote ${id}`));
        upgrader.members.push(member);
      }
      expect(await failOn('3.6', upgrader.members[0])).toContain('too many learner');
      await upgrader.lab.keys(upgrader.members[0]);
      const report = await upgrader.check();
      expect(obstaclesOf(report)).toEqual({ ...CLEAN_3_5, path: 'no', learners: 'no' });
      await upgrader.finish(await upgrader.follow(report), '3.6');
    });

    test('waits for the cure of v2 keys and removed flags', async () => {
      const upgrader = await Upgrader.start('3.5', 1, {
        'enable-v2': 'true',
        'experimental-initial-corrupt-check': 'true',
        'experimental-compaction-batch-limit': '500',
      });
      const [member] = upgrader.members;
      await fetch(`${member.clientUrl}/v2/keys/k?value=v`, { method: 'PUT' });
      const before36 = await upgrader.check();
      expect([before36.code, obstaclesOf(before36)]).toEqual([1, { flags: 'no', 'v2-data': 'no' }]);
      expect(await failOn('3.6', member)).toContain('not defined: -enable-v2');
      expect(await failOn('3.6', member, 'enable-v2')).toContain('disallowed v2');
      await upgrader.finish(await upgrader.follow(before36), '3.6');

      const before37 = await upgrader.check();
      expect(obstaclesOf(before37)).toEqual({ flags: 'no' });
      expect(await failOn('3.7', member)).toContain('not defined: -experimental-');
      await upgrader.finish(await upgrader.follow(before37), '3.7');
      expect(member.flags).toMatchObject({
        'feature-gates': 'InitialCorruptCheck=true',
        'compaction-batch-limit': '500',
      });
    });

    test('that skipped a version is repaired from the log', async () => {
      const upgrader = await Upgrader.start('3.4', 3);
      const { shell, members } = upgrader;
      const [skipping] = members;
      expect(await upgrader.check()).toMatchObject({ target: '3.5' });
      await skipping.stop();
      skipping.program = PROGRAMS['3.7'];
      skipping.run();
      const crashed = await until('a member crashes', () =>
        members.find(({ lastLog }) => lastLog.includes('panic: not implemented')),
      );
      await Promise.all(members.map((member) => member.stop('SIGKILL')));
      const folder = await shell.paste(shell.line(`doctor --member-dir ${crashed.dataDir}`));
      expect(folder.stdout).toContain('Start all members with 3.5');
      writeFileSync(join(shell.cwd, 'etcd.log'), crashed.log);
      const { stdout } = await shell.paste(shell.line('doctor --log etcd.log'));
      const [, version = ''] = /(3\.\d) after 3\.4, on all members/.exec(stdout) ?? [];
      expect(version, stdout).toBe('3.5');
      for (const member of members) member.program = PROGRAMS[version];
      await Promise.all(members.map((member) => member.start()));
      await upgrader.expectIntact(version);
    });

    test('is not confirmed for a member that hangs', async () => {
      const upgrader = await Upgrader.start('3.5.4', 3);
      const [member] = upgrader.members;
      await member.stop();
      const server = member.run();
      await server.waitForLog('published ');
      server.signal('SIGSTOP');
      const report = await upgrader.check();
      expect(obstaclesOf(report)).toMatchObject({
        health: 'no',
        members: 'unknown',
        learners: 'unknown',
        flags: 'unknown',
      });
      expect(report.steps.map(({ id }) => id)).toEqual(['repair-first', 'check-upgrade']);
    });

    test('reads a large database only on request', async () => {
      const upgrader = await Upgrader.start('3.5', 1);
      const etcd = upgrader.lab.connect(upgrader.members[0]);
      for (let i = 0; i < 110; i++)
        await etcd.put({ key: Buffer.from('k'), value: Buffer.alloc(2 ** 20) });
      const report = await upgrader.check();
      expect(obstaclesOf(report)).toEqual({
        ...CLEAN_3_5,
        members: 'unknown',
        learners: 'unknown',
      });
      expect(obstaclesOf(await upgrader.follow(report))).toEqual(CLEAN_3_5);
    });

    test('cancels a downgrade that no member has begun', async () => {
      const upgrader = await Upgrader.start('3.6', 1);
      await enableDowngrade(upgrader, '3.5');
      const report = await upgrader.check();
      expect(report.steps[1]?.id).toBe('cancel-downgrade');
      await upgrader.finish(await upgrader.follow(report), '3.7');
    });

    test('gives way to an enabled downgrade', async () => {
      const upgrader = await Upgrader.start('3.7', 3);
      const [first] = upgrader.members;
      await enableDowngrade(upgrader, '3.6');
      await upgrader.install('3.6', [first]);
      const report = await upgrader.check();
      expect(report.steps[1]).toMatchObject({ id: 'downgrade', members: ['m1', 'm2'] });
      await upgrader.follow(report);
      await upgrader.expectIntact('3.6');
    });
  },
);
