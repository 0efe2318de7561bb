/** Runs a real local sshd, and provides an `ssh` wrapper with the test's own configuration. */
import { execFileSync, spawn } from 'node:child_process';
import { existsSync, mkdirSync } from 'node:fs';
import { chmod, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir, userInfo } from 'node:os';
import { delimiter, join } from 'node:path';
import { freePorts } from '../../base/testing/free-ports.ts';
import { until } from '../../base/testing/wait.ts';

const SSHD = '/usr/sbin/sshd';
const SSH = '/usr/bin/ssh';
export const hasSshd = existsSync(SSHD) && existsSync(SSH);
if (!hasSshd) console.warn(`SKIPPED: tests of SSH. There is no ${SSHD} or no ${SSH}.`);

export interface TestSshd {
  /**
   * The wrapper knows four hosts: "bastion" has a plain key, and "locked" a key with the passphrase "word". "slow" is
   * like "locked", but takes a second after the login to move to the background. "restricted" may not forward ports.
   */
  dir: string;
  /** A PATH with the wrapper first. */
  path: string;
  close(): Promise<void>;
}

export async function startSshd(): Promise<TestSshd> {
  const dir = await mkdtemp(join(tmpdir(), 'raftdeck-sshd-'));
  const file = (name: string) => join(dir, name);
  const [port = 0] = await freePorts(1);
  const key = (name: string, passphrase = '') =>
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', passphrase, '-f', file(name)]);
  key('host');
  key('plain');
  key('locked', 'word');
  key('restricted');
  await writeFile(
    file('restricted.pub'),
    `no-port-forwarding ${await readFile(file('restricted.pub'))}`,
  );
  const settings = [
    ...[`Port ${port}`, 'ListenAddress 127.0.0.1', `HostKey ${file('host')}`, 'PidFile none'],
    ...[
      `AuthorizedKeysFile ${file('plain.pub')} ${file('locked.pub')} ${file('restricted.pub')}`,
      'UsePAM no',
    ],
    ...['StrictModes no', 'PasswordAuthentication no', 'KbdInteractiveAuthentication no'],
  ];
  await writeFile(file('sshd_config'), `${settings.join('\n')}\n`);
  const { username } = userInfo();
  const host = (name: string, identity: string) =>
    `Host ${name}\n  HostName 127.0.0.1\n  Port ${port}\n  User ${username}\n  IdentityFile ${file(identity)}\n` +
    `  IdentitiesOnly yes\n  UserKnownHostsFile ${file(`known-${name}`)}\n`;
  const slow = `${host('slow', 'locked')}  PermitLocalCommand yes\n  LocalCommand sleep 1\n`;
  await writeFile(
    file('ssh_config'),
    host('bastion', 'plain') + host('locked', 'locked') + host('restricted', 'restricted') + slow,
  );
  mkdirSync(file('bin'));
  await writeFile(file('bin/ssh'), `#!/bin/sh\nexec ${SSH} -F ${file('ssh_config')} "$@"\n`);
  await chmod(file('bin/ssh'), 0o755);
  // As root, sshd needs this folder, which the system normally creates at boot.
  if (process.getuid?.() === 0) mkdirSync('/run/sshd', { recursive: true });
  const child = spawn(SSHD, ['-D', '-e', '-f', file('sshd_config')], { stdio: 'ignore' });
  await until('sshd answers', () => answers(port));
  return {
    dir,
    path: [file('bin'), process.env.PATH].join(delimiter),
    close: async () => {
      child.kill();
      await rm(dir, { recursive: true, force: true });
    },
  };
}

function answers(port: number): Promise<true | undefined> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1', () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', () => resolve(undefined));
  });
}
