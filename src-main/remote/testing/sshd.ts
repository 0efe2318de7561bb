/** Runs a real local sshd, and provides an `ssh` wrapper with the test's own configuration. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { chmod, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { freePorts } from '#base/testing/free-ports.ts';
import { has, programPath } from '#test/support/programs/find.ts';
import {
  giveToServerUser,
  SERVER_USER,
  serverProgram,
  serverUserName,
} from '#test/support/programs/unprivileged.ts';
import { TestServer } from './server.ts';

export const hasSshd: boolean = has('sshd', 'ssh');

/** Since 9.8, sshd runs these helpers from a fixed path, which an unpacked package does not have. */
const HELPERS = { SshdSessionPath: 'sshd-session', SshdAuthPath: 'sshd-auth' };

export interface TestSshd {
  /**
   * The wrapper knows four hosts: "bastion" has a plain key, and "locked" a key with the passphrase "word". "slow" is
   * like "locked", but takes a second after the login to move to the background. "restricted" may not forward ports.
   */
  dir: string;
  /** A PATH with the wrapper first. */
  path: string;
  /** The number of connections that sshd has closed without a login. */
  readonly rejectedLogins: number;
  close(): Promise<void>;
}

export async function startSshd(): Promise<TestSshd> {
  const [ssh, sshd] = [programPath('ssh'), serverProgram('sshd')];
  const dir = await mkdtemp(join(tmpdir(), 'raftdeck-sshd-'));
  const file = (name: string) => join(dir, name);
  const [port = 0] = await freePorts(1);
  const key = (name: string, passphrase = '') =>
    execFileSync(join(dirname(ssh), 'ssh-keygen'), [
      '-q',
      '-t',
      'ed25519',
      '-N',
      passphrase,
      '-f',
      file(name),
    ]);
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
  for (const [setting, name] of Object.entries(HELPERS)) {
    const path = join(sshd, '../../root/usr/lib/openssh', name);
    if (existsSync(path)) settings.push(`${setting} "${path}"`);
  }
  await writeFile(file('sshd_config'), `${settings.join('\n')}\n`);
  giveToServerUser(dir, ...readdirSync(dir).map(file));
  const username = serverUserName();
  const host = (name: string, identity: string) =>
    `Host ${name}\n  HostName 127.0.0.1\n  Port ${port}\n  User ${username}\n  IdentityFile ${file(identity)}\n` +
    `  IdentitiesOnly yes\n  UserKnownHostsFile ${file(`known-${name}`)}\n`;
  const slow = `${host('slow', 'locked')}  PermitLocalCommand yes\n  LocalCommand sleep 1\n`;
  await writeFile(
    file('ssh_config'),
    host('bastion', 'plain') + host('locked', 'locked') + host('restricted', 'restricted') + slow,
  );
  mkdirSync(file('bin'));
  await writeFile(file('bin/ssh'), `#!/bin/sh\nexec "${ssh}" -F ${file('ssh_config')} "$@"\n`);
  await chmod(file('bin/ssh'), 0o755);
  const server = new TestServer([sshd], ['-D', '-e', '-f', file('sshd_config')], SERVER_USER);
  await server.waitForLog('Server listening');
  return {
    dir,
    path: [file('bin'), process.env.PATH].join(delimiter),
    get rejectedLogins() {
      return server.stderr.match(/closed by authenticating user/g)?.length ?? 0;
    },
    close: async () => {
      server.signal('SIGTERM');
      await rm(dir, { recursive: true, force: true });
    },
  };
}
