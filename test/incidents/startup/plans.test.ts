/** Follows the plans for a member that will not start, on real etcd. */
import { execSync } from 'node:child_process';
import { copyFileSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, type TestContext, test } from 'vitest';
import { Authority, hasOpenssl } from '#remote/testing/certificates.ts';
import { hasOldEtcd } from '#remote/testing/etcd.ts';
import { enableAuth, etcdctl } from '#remote/testing/etcdctl.ts';
import { inFull } from '../../support/full.ts';
import { damageWal, removeMember, zeroPages } from './failures.ts';
import { ETCD, Lab, type Member, type Series } from './lab.ts';
import { type Actions, Operator, raftdeck, Writer } from './operator.ts';
import { usePeerCertificate } from './tls-failures.ts';

function openLab({ onTestFinished }: TestContext, series: Series = '3.7'): Lab {
  const lab = new Lab(series);
  onTestFinished(() => lab.dispose());
  return lab;
}

/** Restarts each member from its stored settings while the others take a write, and then checks all of them. */
async function expectVoters(lab: Lab, members: Member[], keys: string[]): Promise<void> {
  const expected = [...keys];
  for (const member of members) {
    await member.stop();
    const [other, spare] = members.filter((one) => one !== member);
    if (other !== undefined && spare !== undefined) {
      await lab.write(other, `/without/${member.name}/`, 1);
      expected.push(`/without/${member.name}/0`);
    }
    await member.start();
  }
  for (const member of members) {
    expect(await lab.keys(member)).toEqual(expect.arrayContaining(expected));
    const listed = await lab.connect(member).memberListAt(member.clientUrl);
    const voters = listed.members.filter(({ isLearner }) => !isLearner).map(({ name }) => name);
    expect(voters.sort()).toEqual(members.map(({ name }) => name).sort());
  }
}

type Incident = (member: Member, lab: Lab, other: Member) => Promise<Actions | undefined>;

/** Each gets a stopped member of three, leaves it with the cause, and returns the operator's own actions. */
const INCIDENTS: Record<string, Incident> = {
  'database-damaged': async (member) => {
    await zeroPages(member);
    await member.fail();
    return undefined;
  },
  'data-lost': async (member) => {
    rmSync(member.dataDir, { recursive: true });
    await member.fail();
    return undefined;
  },
  'member-removed': async (member, lab, other) => {
    await removeMember(lab, member, other);
    await member.fail();
    return undefined;
  },
  'cluster-id-mismatch': async (member) => {
    rmSync(member.dataDir, { recursive: true });
    member.flags['initial-cluster'] = `${member.name}=${member.peerUrl}`;
    await member.start();
    // An error counts only if it follows the last line that reports readiness.
    await member.logs(/serving client traffic/);
    await member.logs(/cluster ID mismatch/, member.count(/cluster ID mismatch/) + 1);
    return undefined;
  },
  'version-change': async (member) => {
    member.series = '3.5';
    await member.fail();
    return {
      fix: () => {
        member.series = '3.7';
      },
    };
  },
};

const OLDER: Series = ETCD['3.5'] ? '3.5' : '3.4';

describe.skipIf(!ETCD['3.7'] || !ETCD[OLDER]).concurrent('the plan from a log', inFull, () => {
  for (const [id, provoke] of Object.entries(INCIDENTS)) {
    test.skipIf(id === 'version-change' && !ETCD['3.5'])(
      `repairs ${id} in a cluster, and loses no acknowledged write`,
      async (context) => {
        const lab = openLab(context);
        const members = await lab.start(3);
        const [member, ...others] = members;
        await member.logs(/enabled capabilities.*"3\.7/);
        await member.stop();
        const writer = new Writer(lab, others);
        try {
          const own = await provoke(member, lab, others[0]);
          const { cause, taken } = await new Operator(lab, member, others).follow({
            fix: () => {},
            ...own,
          });
          expect(cause).toBe(id);
          expect(taken.filter(({ interrupts }) => interrupts === 'cluster')).toEqual([]);
        } finally {
          await writer.stop();
        }
        expect(writer.acknowledged).not.toEqual([]);
        await expectVoters(lab, members, ['/key/50', ...writer.acknowledged]);
      },
    );
  }

  for (const [series, deployment] of [
    [OLDER, 'flags'],
    [OLDER, 'systemd'],
    ['3.7', 'systemd'],
    ['3.7', 'kubeadm'],
  ] as const) {
    test(`recovers a lost quorum from the intact member, on etcd ${series} with the settings for ${deployment}`, async (context) => {
      const lab = openLab(context, series);
      const members = await lab.start(3);
      const [member, second, intact] = members;
      await Promise.all([member.stop(), second.stop()]);
      await Promise.all([zeroPages(member), zeroPages(second)]);
      await member.fail();
      const operator = new Operator(lab, member, [second, intact], deployment);
      const lastResort = operator.lastResortOn(intact);
      const { taken } = await operator.follow({
        fix: () => {},
        ...lastResort,
        'last-resort': async (step) => {
          // A kill can lose the last commit index, and the folder is then not known to be safe before etcd 3.7.
          await intact.stop();
          const dirs = members.flatMap(({ dataDir }) => ['--member-dir', dataDir]);
          const { stdout } = await raftdeck(lab, 'doctor', ...dirs, '--json');
          expect(JSON.parse(stdout).bestSurvivors).toEqual([intact.dataDir]);
          await lastResort['last-resort']?.(step);
        },
      });
      expect(taken.map(({ id }) => id)).toEqual([
        ...['save-data', 'fix', 'find-quorum'],
        ...['last-resort', 'end-forced-start', 'rejoin-others', 'verify'],
      ]);
      await expectVoters(lab, members, ['/key/0', '/key/99']);
    });
  }

  test('restores a single member with a damaged WAL from its own database', async (context) => {
    const lab = openLab(context, OLDER);
    const member = await lab.stopped();
    await damageWal(member);
    await member.fail();
    const operator = new Operator(lab, member);
    const { cause } = await operator.follow({
      fix: () => {},
      'confirm-single': () => {},
      'restore-backup': async ({ text }) => {
        const { stdout } = await raftdeck(lab, 'doctor', '--member-dir', operator.copy);
        expect(stdout).toMatch(/can start: no[\s\S]*the database is intact/);
        member.flags['data-dir'] = join(lab.dir, 'restored');
        const flags = ['name', 'data-dir', 'initial-cluster', 'initial-advertise-peer-urls']
          .filter((name) => text.includes(`--${name}`))
          .map((name) => `--${name}=${member.flags[name]}`);
        context.skip(!hasOldEtcd, 'Only up to etcd 3.5, etcdctl has the same command as etcdutl.');
        const database = join(operator.copy, 'member', 'snap', 'db');
        etcdctl('snapshot', 'restore', database, '--skip-hash-check', ...flags);
        await member.start();
      },
    });
    expect(cause).toBe('wal-damaged');
    await expectVoters(lab, [member], ['/key/0', '/key/99']);
    const { members } = await lab.connect(member).memberListAt(member.clientUrl);
    expect(members[0]?.peerURLs).toEqual([member.flags['initial-advertise-peer-urls']]);
  });

  test.skipIf(!hasOpenssl)('renews an expired certificate without a restart', async (context) => {
    const lab = openLab(context);
    const authority = new Authority(lab.dir);
    const [member, other] = await lab.prepare(2, 'https');
    const expired = await authority.sign('peer', 'IP:127.0.0.1', -1);
    for (const each of [member, other]) {
      usePeerCertificate(each, expired, authority.ca);
      each.run();
    }
    await member.logs(/certificate has expired/, 10);
    const { cause } = await new Operator(lab, member, [other]).follow({
      fix: async () => {
        const renewed = await authority.sign('peer', 'IP:127.0.0.1');
        copyFileSync(renewed.key, expired.key);
        copyFileSync(renewed.cert, expired.cert);
      },
      'restart-members': () => {},
    });
    expect(cause).toBe('certificate-expired');
    for (const each of [member, other]) await each.logs(/ready to serve client requests/);
    await expectVoters(lab, [member, other], []);
  });
});

/** Restores a snapshot into the member's data folder, with the hash check. */
function restore(member: Member, file: string): void {
  const names = ['name', 'data-dir', 'initial-cluster', 'initial-advertise-peer-urls'];
  etcdctl('snapshot', 'restore', file, ...names.map((name) => `--${name}=${member.flags[name]}`));
}

describe.runIf(hasOldEtcd && ETCD[OLDER])('the restore in a plan', inFull, () => {
  test('is repeated after a truncated snapshot, before the member starts', async (context) => {
    const lab = openLab(context, OLDER);
    const [source] = await lab.start(1);
    const [backup, copy] = [join(lab.dir, 'backup.db'), join(lab.dir, 'copy.db')];
    etcdctl('--endpoints', source.clientUrl, 'snapshot', 'save', backup);
    writeFileSync(copy, readFileSync(backup).subarray(0, -32));
    const [member] = await lab.prepare(1);
    let output = '';
    try {
      restore(member, copy);
    } catch (error) {
      output = (error as { stderr: string }).stderr;
    }
    const actions: Actions = {
      'save-data': ({ text }) => {
        expect(text).toContain('rename that data folder');
        renameSync(member.dataDir, `${member.dataDir}.rejected`);
      },
      fix: () => copyFileSync(backup, copy),
      'repeat-restore': () => restore(member, copy),
    };
    const { cause } = await new Operator(lab, member).follow(actions, output);
    expect(cause).toBe('restore-failed');
    await lab.write(member, '/after/', 1);
    await expectVoters(lab, [member], ['/key/99', '/after/0']);
  });

  test.runIf(hasOpenssl)(
    "recovers the keys and users of Bitnami's volume without a login",
    async (context) => {
      const lab = openLab(context, OLDER);
      const [member] = await lab.start(1);
      enableAuth((...args) => etcdctl('--endpoints', member.clientUrl, ...args));
      await member.stop();
      await damageWal(member);
      const flags = ['--member-dir', member.dataDir, '--deployment', 'bitnami'];
      const { stdout } = await raftdeck(lab, 'doctor', ...flags);
      expect(stdout).toContain('the database is intact');
      const [, command = '', file = ''] =
        /permanently lost: .* run (openssl .*? > (\S+))/.exec(stdout) ?? [];
      const cwd = dirname(member.database);
      execSync(command, { cwd });
      const [restored] = await lab.prepare(1);
      restore(restored, join(cwd, file));
      await restored.start();
      const read = ['--endpoints', restored.clientUrl, 'get', '/key/99'];
      expect(etcdctl(...read, '--user=root:secret')).toContain('/key/99');
      expect(() => etcdctl(...read)).toThrow('user name is empty');
    },
  );
});
