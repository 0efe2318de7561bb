import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { sshHosts } from './ssh-hosts.ts';

it('sshHosts lists the hosts of the SSH config and its includes, without patterns', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'raftdeck-ssh-'));
  const file = join(dir, 'config');
  await mkdir(join(dir, 'config.d'));
  await writeFile(
    file,
    'Include config.d/*.conf\nHost bastion "eu one"\n  User me\nHost *.corp !x\nhost=last\n',
  );
  await writeFile(join(dir, 'config.d', 'a.conf'), 'Host first bastion\r\n  HostName 10.0.0.1\r\n');
  await writeFile(join(dir, 'config.d', 'b.txt'), 'Host unseen\n');
  expect(await sshHosts(file)).toEqual(['first', 'bastion', 'eu one', 'last']);
  await mkdir(join(dir, 'team', 'a'), { recursive: true });
  await writeFile(file, 'Host web # the old one\nInclude team/*/config\n');
  await writeFile(join(dir, 'team', 'a', 'config'), 'Host db#1\nInclude config.d/?.txt\n');
  expect(await sshHosts(file)).toEqual(['web', 'db#1', 'unseen']);
  await writeFile(file, 'Include config\nHost again\n');
  expect(await sshHosts(file)).toEqual(['again']);
  await rm(dir, { recursive: true, force: true });
  expect(await sshHosts(file)).toEqual([]);
});

it('an Include matches as in ssh: with ranges and through linked folders, but no dot files', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'raftdeck-[ssh]-'));
  onTestFinished(() => rm(dir, { recursive: true }));
  await mkdir(join(dir, 'team'));
  await mkdir(join(dir, 'elsewhere'));
  await symlink(join(dir, 'elsewhere'), join(dir, 'team', 'linked'), 'junction');
  for (const name of ['b', 'a', 'd', '.hidden']) {
    await writeFile(join(dir, 'elsewhere', `${name}.conf`), `Host ${name}\n`);
  }
  const hostsOf = async (pattern: string) => {
    await writeFile(join(dir, 'config'), `Include ${pattern}\n`);
    return sshHosts(join(dir, 'config'));
  };
  expect(await hostsOf('team/*/*.conf')).toEqual(['a', 'b', 'd']);
  expect(await hostsOf('elsewhere/[a-c].conf')).toEqual(['a', 'b']);
  expect(await hostsOf('elsewhere/.hidden.conf')).toEqual(['.hidden']);
  expect(await hostsOf('missing/*')).toEqual([]);
});
