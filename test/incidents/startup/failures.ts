/** Ways to keep a real etcd from starting. Each returns the member whose log shows the cause. */
import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { passes, until } from '#base/testing/wait.ts';
import { has, programPath } from '../../support/programs/find.ts';
import { canDelaySyncs } from '../scene.ts';
import { type Failure, PEER_REPORT } from './failure.ts';
import { ETCD, type Lab, type Member, type Series } from './lab.ts';
import { TLS_FAILURES } from './tls-failures.ts';

const canUnshare = spawnSync('unshare', ['-rm', 'true']).status === 0;
const hasAllVersions = Object.values(ETCD).every((program) => program !== undefined);

const PAGE_BYTES = 4_096;

/** Runs a mount command in a private namespace. `$0` is the folder. */
function mounted(command: string, dir: string): string[] {
  return ['unshare', '-rm', 'sh', '-c', `${command} && exec "$@"`, dir];
}

async function overwrite(file: string, position: number, bytes: Buffer): Promise<void> {
  const handle = await open(file, 'r+');
  await handle.write(bytes, 0, bytes.length, position).finally(() => handle.close());
}

/** Zeroes every page that holds one of the keys, because a single one might be a free page. */
export async function zeroPages({ database }: Member): Promise<void> {
  const bytes = readFileSync(database);
  for (let at = bytes.indexOf('/key/50'); at !== -1; at = bytes.indexOf('/key/50', at + 1)) {
    await overwrite(database, at - (at % PAGE_BYTES), Buffer.alloc(PAGE_BYTES));
  }
}

function walFile({ dataDir }: Member): string {
  const dir = join(dataDir, 'member', 'wal');
  return join(dir, readdirSync(dir).find((name) => name.endsWith('.wal')) as string);
}

export function damageWal(member: Member): Promise<void> {
  // The damage is inside a value. etcd takes a damaged record length for a torn write, truncates the log and starts.
  const offset = readFileSync(walFile(member)).indexOf(Buffer.alloc(64, 'v'), 20_000);
  if (offset < 0) throw new Error('the WAL has no value to damage');
  return overwrite(walFile(member), offset, Buffer.alloc(64, 'x'));
}

/** Stops a member of three, and deletes its data. */
async function wiped(lab: Lab): Promise<Member> {
  const [member, other] = await lab.start(3);
  await member.stop();
  await lab.write(other, '/later/', 1);
  rmSync(member.dataDir, { recursive: true });
  return member;
}

export async function removeMember(lab: Lab, member: Member, through: Member): Promise<void> {
  const etcd = lab.connect(through);
  // etcd rejects changes until its members have been connected for five seconds.
  const remove = async () => {
    const { members } = await etcd.memberListAt(through.clientUrl);
    const listed = members.find(({ name }) => name === member.name);
    if (listed !== undefined) await etcd.memberRemove(listed.ID);
  };
  await until('the member is removed', passes(remove));
}

function withFlags(flags: Record<string, string>): Failure['provoke'] {
  return async (lab) => {
    const [member] = await lab.prepare(1);
    Object.assign(member.flags, flags);
    return member.fail();
  };
}

function afterStop(damage: (member: Member) => unknown, flags = {}): Failure['provoke'] {
  return async (lab) => {
    const member = await lab.stopped(flags);
    await damage(member);
    return member.fail();
  };
}

/** Writes data with one series, and starts another on it. */
function changeVersion(from: Series): Failure['provoke'] {
  return async (lab) => {
    const [member] = await lab.prepare(1);
    member.series = from;
    member.flags['snapshot-count'] = '10';
    await member.start();
    await member.logs(/cluster version/);
    await lab.write(member, '/key/', 100);
    await member.stop();
    member.series = lab.series;
    return member.fail();
  };
}

export const FAILURES: Record<string, Failure> = {
  'a sound start': { cause: null, provoke: async (lab) => (await lab.start(3))[0] },
  'a sound start and a shutdown': { cause: null, provoke: (lab) => lab.stopped() },

  'a full disk': {
    cause: 'disk-full',
    isPossible: canUnshare,
    provoke: async (lab) => {
      const [member] = await lab.prepare(1);
      mkdirSync(member.dataDir);
      return member.fail({
        wrapper: mounted('mount -t tmpfs -o size=1m none "$0"', member.dataDir),
      });
    },
  },
  'a read-only disk': {
    cause: 'disk-read-only',
    isPossible: canUnshare,
    provoke: async (lab) => {
      const member = await lab.stopped();
      return member.fail({ wrapper: mounted('mount --bind -o ro "$0" "$0"', member.dataDir) });
    },
  },
  'a disk that fails to sync': {
    cause: 'disk-error',
    isPossible: canDelaySyncs,
    provoke: async (lab) => {
      const member = await lab.stopped();
      const inject = ['-e', 'trace=fdatasync', '-e', 'inject=fdatasync:error=EIO'];
      return member.fail({ wrapper: [programPath('strace'), '-f', '-o', '/dev/null', ...inject] });
    },
  },
  'a database that the user may not open': {
    cause: 'permission-denied',
    isPossible: canUnshare,
    provoke: async (lab) => {
      const member = await lab.stopped();
      chmodSync(member.database, 0);
      // In a user namespace, root is subject to permissions too.
      return member.fail({ wrapper: ['unshare', '--user'] });
    },
  },
  'a data folder that another etcd uses': {
    cause: 'data-locked',
    provoke: async (lab) => {
      const [first] = await lab.start(1);
      const [second] = await lab.prepare(1);
      second.flags['data-dir'] = first.dataDir;
      second.run();
      return second.logs(/flocked|file lock/);
    },
  },
  'a memory limit': {
    cause: 'out-of-memory',
    isPossible: has('prlimit'),
    provoke: async (lab) => {
      const [member] = await lab.prepare(1);
      return member.fail({ wrapper: [programPath('prlimit'), `--as=${4 * 1024 ** 3}`] });
    },
  },
  'a low limit on open files': {
    cause: 'too-many-files',
    isPossible: has('prlimit'),
    provoke: async (lab) => {
      const [member] = await lab.prepare(1);
      return member.fail({ wrapper: [programPath('prlimit'), '--nofile=100'] });
    },
  },

  'a zeroed page in the database': { cause: 'database-damaged', provoke: afterStop(zeroPages) },
  'an overwritten database header': {
    cause: 'database-damaged',
    provoke: afterStop(({ database }) => overwrite(database, 0, Buffer.alloc(2 * PAGE_BYTES, 'x'))),
  },
  'a truncated database': {
    cause: 'database-damaged',
    provoke: afterStop(({ database }) => truncateSync(database, 4 * PAGE_BYTES)),
  },
  'a deleted database': {
    cause: 'database-missing',
    provoke: afterStop(({ database }) => rmSync(database), { 'snapshot-count': '10' }),
  },
  'an overwritten WAL record': { cause: 'wal-damaged', provoke: afterStop(damageWal) },
  'an emptied WAL file': {
    cause: 'wal-damaged',
    only: ['3.4', '3.5'],
    provoke: afterStop((member) => truncateSync(walFile(member), 0)),
  },
  'a crash without a message': {
    cause: null,
    only: ['3.7'],
    provoke: afterStop((member) => truncateSync(walFile(member), 0)),
  },
  'a wiped member that starts as new': {
    cause: 'data-lost',
    provoke: async (lab) => (await wiped(lab)).fail(),
  },
  'a wiped member that starts as existing': {
    cause: 'data-lost',
    provoke: async (lab) => {
      const member = await wiped(lab);
      member.flags['initial-cluster-state'] = 'existing';
      return member.fail();
    },
  },
  'a changed value in the database': {
    cause: 'data-inconsistent',
    only: ['3.6', '3.7'],
    provoke: async (lab) => {
      const [member] = await lab.start(3);
      await member.stop();
      const text = readFileSync(member.database, 'latin1');
      writeFileSync(member.database, text.replaceAll('vvvv', 'wwww'), 'latin1');
      member.flags['feature-gates'] = 'InitialCorruptCheck=true';
      return member.fail();
    },
  },
  'a database at its quota': {
    cause: 'quota-exceeded',
    provoke: async (lab) => {
      const [member] = await lab.start(1, { 'quota-backend-bytes': String(1024 ** 2) });
      const etcd = lab.connect(member);
      // The first put raises the alarm, and the second is rejected because of it.
      for (const bytes of [1_100_000, 1]) {
        await etcd.put({ key: Buffer.from('/put'), value: Buffer.alloc(bytes) }).catch(() => {});
      }
      return member.logs(/etcdserver: no space/);
    },
  },

  'a member that was removed while it was down': {
    cause: 'member-removed',
    provoke: async (lab) => {
      const [member, other] = await lab.start(3);
      await member.stop();
      await removeMember(lab, member, other);
      return member.fail();
    },
  },
  'a member that was removed while it ran': {
    cause: 'member-removed',
    provoke: async (lab) => {
      const [member, other] = await lab.start(3);
      await removeMember(lab, member, other);
      return member.logs(/permanently removed/);
    },
  },
  'another cluster token': {
    cause: 'cluster-id-mismatch',
    provoke: async (lab) => {
      const [member, other] = await lab.prepare(2);
      member.flags['initial-cluster-token'] = 'another';
      for (const each of [member, other]) each.run();
      return member.logs(/cluster ID mismatch/, 10);
    },
  },
  'a name that initial-cluster lacks': {
    cause: 'initial-cluster',
    provoke: withFlags({ name: 'another' }),
  },
  'a peer URL that initial-cluster lacks': {
    cause: 'initial-cluster',
    provoke: withFlags({ 'initial-cluster': 'm0=http://127.0.0.1:1' }),
  },
  'a member that joins without being added': {
    cause: 'member-list-mismatch',
    provoke: async (lab) => {
      const [first] = await lab.start(1);
      const [member] = await lab.prepare(1);
      member.flags['initial-cluster'] += `,${first.flags['initial-cluster']}`;
      member.flags['initial-cluster-state'] = 'existing';
      return member.fail();
    },
  },
  'the state existing in a new cluster': {
    cause: 'join-failed',
    provoke: async (lab) => {
      const [member] = await lab.prepare(3);
      member.flags['initial-cluster-state'] = 'existing';
      return member.fail();
    },
  },
  'two of three members down': {
    cause: 'peers-unreachable',
    provoke: async (lab) => {
      const members = await lab.start(3);
      await Promise.all(members.map((member) => member.stop('SIGKILL')));
      members[0].run();
      return members[0].logs(PEER_REPORT, 3);
    },
  },
  'more learners than allowed': {
    cause: 'too-many-learners',
    only: ['3.6', '3.7'],
    provoke: async (lab) => {
      const [member] = await lab.start(1, { 'max-learners': '2' });
      for (const { peerUrl } of await lab.prepare(2)) {
        const add = () => lab.connect(member).memberAdd({ peerURLs: [peerUrl], isLearner: true });
        await until('a learner is added', passes(add));
      }
      await member.stop();
      member.flags['max-learners'] = '1';
      return member.fail();
    },
  },

  'a port that another etcd uses': {
    cause: 'port-in-use',
    provoke: async (lab) => {
      const [first] = await lab.start(1);
      return withFlags({ 'listen-client-urls': first.clientUrl })(lab);
    },
  },
  'an address that the host lacks': {
    cause: 'address-unavailable',
    provoke: withFlags({ 'listen-peer-urls': 'http://192.0.2.1:2380' }),
  },
  'a peer name that does not resolve': {
    cause: 'name-unresolved',
    provoke: async (lab) => {
      const [member] = await lab.prepare(1);
      // Go rejects a name with an empty label without a DNS query.
      member.flags['initial-cluster'] += ',other=http://etcd..invalid:2380';
      member.run();
      return member.logs(PEER_REPORT, 2);
    },
  },

  ...TLS_FAILURES,

  'the data of etcd 3.7': {
    cause: 'version-change',
    isPossible: hasAllVersions,
    only: ['3.4', '3.5', '3.6'],
    provoke: changeVersion('3.7'),
  },
  'joining a cluster of etcd 3.5': {
    cause: 'version-change',
    isPossible: hasAllVersions,
    only: ['3.4'],
    provoke: async (lab) => {
      const [first] = await lab.prepare(1);
      const [member] = await lab.prepare(1);
      first.series = '3.5';
      await first.start();
      const add = { peerURLs: [member.peerUrl], isLearner: true };
      await first.logs(/cluster version is updated/);
      await lab.connect(first).memberAdd(add);
      member.flags['initial-cluster'] += `,${first.flags['initial-cluster']}`;
      member.flags['initial-cluster-state'] = 'existing';
      return member.fail();
    },
  },
  'keys of the v2 API': {
    cause: 'v2-data',
    isPossible: hasAllVersions,
    only: ['3.6'],
    provoke: async (lab) => {
      const [member] = await lab.prepare(1);
      member.series = '3.5';
      delete member.flags['log-format'];
      Object.assign(member.flags, { 'enable-v2': 'true', 'snapshot-count': '10' });
      await member.start();
      await fetch(`${member.clientUrl}/v2/keys/old?value=1`, { method: 'PUT' });
      await lab.write(member, '/key/', 100);
      await member.stop();
      member.series = lab.series;
      delete member.flags['enable-v2'];
      return member.fail();
    },
  },
  'a removed flag': { cause: 'flag-unknown', provoke: withFlags({ 'ca-file': 'ca.crt' }) },
  'an election timeout below five heartbeats': {
    cause: 'flag-invalid',
    provoke: withFlags({ 'election-timeout': '200' }),
  },
  'a host name as the listen address': {
    cause: 'flag-invalid',
    provoke: withFlags({ 'listen-peer-urls': 'http://etcd..invalid:2380' }),
  },
  'a configuration file that is not YAML': {
    cause: 'flag-invalid',
    provoke: (lab) => {
      const file = join(lab.dir, 'etcd.conf');
      writeFileSync(file, 'ETCD_NAME="m0"\n');
      return withFlags({ 'config-file': file })(lab);
    },
  },
  'a flag that is also a variable': {
    cause: 'flag-conflict',
    provoke: async (lab) => (await lab.prepare(1))[0].fail({ env: { ETCD_NAME: 'm0' } }),
  },
};
