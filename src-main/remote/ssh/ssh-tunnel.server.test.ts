import { spawnSync } from 'node:child_process';
import { rename } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { closedEndpoint } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import type { SshQuestion } from '#contract/clusters/ssh.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { Access } from '../access.ts';
import { EtcdConnection } from '../connection.ts';
import { ANY_ENGINE } from '../testing/etcd.ts';
import { hasSshd, startSshd, type TestSshd } from '../testing/sshd.ts';
import { Ssh } from './ssh.ts';
import { SshTunnel } from './ssh-tunnel.ts';

describe.skipIf(!hasSshd)('SshTunnel', () => {
  let etcd: TestMember;
  let sshd: TestSshd;
  const { PATH } = process.env;
  beforeAll(async () => {
    [etcd, sshd] = await Promise.all([startMember(ANY_ENGINE), startSshd()]);
    process.env.PATH = sshd.path;
  });
  afterAll(async () => {
    process.env.PATH = PATH;
    await Promise.all([etcd?.dispose(), sshd?.close()]);
  });

  async function read(host: string, ssh: Ssh, endpoint = etcd.clientUrl) {
    const access = new Access({ tunnel: new SshTunnel(host, ssh) });
    const connection = new EtcdConnection([endpoint], { access });
    try {
      const { header } = await connection.range({ key: Buffer.from('a') }, { timeoutMs: 10_000 });
      return header?.revision;
    } finally {
      connection.dispose();
      access.dispose();
    }
  }

  it("forwards ssh's prompts to the app, and fails the login if the user cancels", async () => {
    const seen: SshQuestion[] = [];
    const answering = (answers: Record<string, string>) => {
      const ssh = new Ssh();
      ssh.questions.follow(([question]) => {
        if (question === undefined || seen.includes(question)) return;
        seen.push(question);
        const [, answer = null] =
          Object.entries(answers).find(([part]) => question.text.includes(part)) ?? [];
        ssh.questions.answer(question.id, answer);
      });
      return ssh;
    };
    const ssh = answering({ 'yes/no': 'yes', passphrase: 'word' });
    expect(await read('locked', ssh)).toBeGreaterThan(0);
    // The next connection reuses the login.
    expect(await read('locked', ssh)).toBeGreaterThan(0);
    expect(seen.map(({ host, isSecret }) => [host, isSecret])).toEqual([
      ['locked', false],
      ['locked', true],
    ]);
    ssh.dispose();
    const silent = answering({});
    await expect(read('locked', silent)).rejects.toThrow(
      /^the SSH login to locked failed: .*Permission denied/,
    );
    silent.dispose();
  });

  it('waits for a login that prompts if sessions cannot be shared, as on Windows', async () => {
    const ssh = new Ssh(undefined, false);
    const asked = new Set<SshQuestion>();
    let passphrase: string | null = 'word';
    ssh.questions.follow(([question]) => {
      if (question === undefined || asked.has(question)) return;
      asked.add(question);
      ssh.questions.answer(question.id, question.isSecret ? passphrase : 'yes');
    });
    const port = Number(new URL(etcd.clientUrl).port);
    const tunnel = new SshTunnel('locked', ssh);
    (await tunnel.open('127.0.0.1', port)).destroy();
    expect([...asked].filter(({ isSecret }) => isSecret)).toHaveLength(1);
    expect(await read('locked', ssh)).toBeGreaterThan(0);
    passphrase = null;
    await expect(tunnel.open('127.0.0.1', port)).rejects.toThrow(/Permission denied/);
    ssh.dispose();
  });

  it('keeps the login if its first connection is closed immediately', async () => {
    const ssh = new Ssh();
    const asked = new Set<SshQuestion>();
    ssh.questions.follow(([question]) => {
      if (question === undefined || asked.has(question)) return;
      asked.add(question);
      ssh.questions.answer(question.id, question.isSecret ? 'word' : 'yes');
    });
    const port = Number(new URL(etcd.clientUrl).port);
    (await new SshTunnel('slow', ssh).open('127.0.0.1', port)).destroy();
    expect(await read('slow', ssh)).toBeGreaterThan(0);
    expect([...asked].filter(({ isSecret }) => isSecret)).toHaveLength(1);
    ssh.dispose();
  });

  it('fails on an unknown host key if no UI can show the prompt', async () => {
    const ssh = new Ssh();
    await expect(read('bastion', ssh)).rejects.toMatchObject({
      message: 'the host key of the SSH host bastion has not been accepted',
      hint: 'Check that "ssh bastion" works in a terminal.',
    });
  });

  it('reports that the SSH host cannot reach a member', async () => {
    const ssh = new Ssh();
    const { questions } = ssh;
    const following = questions.follow(([question]) => {
      if (question !== undefined) questions.answer(question.id, 'yes');
    });
    const closed = await closedEndpoint();
    const refused = read('bastion', ssh, closed);
    await expect(refused).rejects.toThrow(/^the SSH host bastion cannot reach 127.0.0.1:\d+/);
    following.dispose();
    ssh.dispose();
  });

  it('sends a rejected login three times, and again when the user retries', inFull, async () => {
    const accepting = new Ssh();
    accepting.questions.follow(([question]) => {
      if (question !== undefined) accepting.questions.answer(question.id, 'yes');
    });
    // The host key must be known, whichever tests ran before.
    await read('bastion', accepting).finally(() => accepting.dispose());
    const clock = new FakeClock();
    const ssh = new Ssh(clock);
    const key = join(sshd.dir, 'plain.pub');
    const tunnel = new SshTunnel('bastion', ssh);
    const open = () => tunnel.open('127.0.0.1', Number(new URL(etcd.clientUrl).port));
    onTestFinished(() => ssh.dispose());
    const before = sshd.rejectedLogins;
    await rename(key, `${key}.off`);
    try {
      for (let second = 0; second < 60; second++) {
        const both = [open(), open()];
        await Promise.all(both.map((one) => expect(one).rejects.toThrow('Permission denied')));
        clock.advance(1_000);
      }
    } finally {
      await rename(`${key}.off`, key);
    }
    await expect(open()).rejects.toThrow('Permission denied');
    tunnel.allowRetry();
    (await open()).destroy();
    expect(sshd.rejectedLogins - before).toBe(3);
  });

  it('sends one login for concurrent connections after the shared session has died', async () => {
    const ssh = new Ssh();
    onTestFinished(() => ssh.dispose());
    ssh.questions.follow(([question]) => {
      if (question !== undefined) ssh.questions.answer(question.id, 'yes');
    });
    await read('bastion', ssh);
    const check = ['-S', ssh.login('bastion').path as string, '-O', 'check', 'bastion'];
    const findMaster = () => /pid=(\d+)/.exec(spawnSync('ssh', check).stderr.toString())?.[1];
    const pid = Number(findMaster());
    process.kill(pid, 'SIGKILL');
    await until('the master has exited', () => findMaster() === undefined);
    const key = join(sshd.dir, 'plain.pub');
    const tunnel = new SshTunnel('bastion', ssh);
    const open = () => tunnel.open('127.0.0.1', Number(new URL(etcd.clientUrl).port));
    const before = sshd.rejectedLogins;
    await rename(key, `${key}.off`);
    onTestFinished(() => rename(`${key}.off`, key));
    const all = [open(), open(), open()];
    await Promise.all(all.map((one) => expect(one).rejects.toThrow('Permission denied')));
    await until('sshd has logged the rejection', () => sshd.rejectedLogins > before);
    expect(sshd.rejectedLogins - before).toBe(1);
  });

  it('carries several concurrent connections to a member', async () => {
    const ssh = new Ssh();
    ssh.questions.follow(([question]) => {
      if (question !== undefined) ssh.questions.answer(question.id, 'yes');
    });
    const tunnel = new SshTunnel('bastion', ssh);
    const port = Number(new URL(etcd.clientUrl).port);
    const streams = await Promise.all([1, 2, 3].map(() => tunnel.open('127.0.0.1', port)));
    for (const stream of streams) {
      stream.write('GET /version HTTP/1.1\r\nhost: x\r\nconnection: close\r\n\r\n');
      await until(
        'the server responds',
        () => /etcdserver/.test(String(stream.read() ?? '')) || undefined,
      );
      stream.destroy();
    }
    ssh.dispose();
  });
});
