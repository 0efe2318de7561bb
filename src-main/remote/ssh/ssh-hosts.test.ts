import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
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
