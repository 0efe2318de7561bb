/**
 * Writes a sample of every kind of user data, with the release's own commands and app. The result looks like a power
 * cut: one cluster was stopped, and another cluster and the app were killed.
 */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { writeLaterData } from './later-data.ts';
import { startLossyCluster } from './lossy-cluster.ts';
import { writeLossyJournals } from './lossy-data.ts';
import { writeMovedData } from './moved-data.ts';
import { writeKeptFolder } from './overlap-data.ts';
import { AppProgram, command, type Reply, startUp } from './program.ts';
import { writeProgressData } from './progress-data.ts';
import { until } from './queries.ts';
import { PASSPHRASE, PROXY_PORT } from './secured.ts';
import { writeSetups } from './setup-data.ts';
import { writeStagedData } from './staged-data.ts';
import { writeUnfinishedOperations } from './unfinished-data.ts';
import { writeSecured } from './write-secured.ts';

/** Local nodes keep their ports wherever the data is opened, so these are outside the ranges that tests use. */
const PORTS = {
  orders: 9_720,
  journal: 9_740,
  archive: 9_750,
  copy: 9_760,
  up: 9_770,
};
const LONG = 900_000_000;

export async function writeData(checkout: string, home: string): Promise<void> {
  const dataDir = join(home, 'app');
  const files = join(home, 'files');
  await mkdir(files, { recursive: true });
  const lossy = await startLossyCluster(checkout, home);
  try {
    await writeLossyJournals(checkout, home);
    await writeUnfinishedOperations(checkout, home);
  } finally {
    await lossy.stop();
  }
  await writeSetups(checkout, home);
  await writeStagedData(checkout, home);
  await writeMovedData(checkout, home);
  const inApp = (...args: string[]) => command(checkout, [...args, '--data-dir', dataDir]);
  await inApp('clusters', 'create', 'Orders', '--base-port', String(PORTS.orders));
  const app = await AppProgram.start(checkout, dataDir);

  await app.call('secrets.keep', { keeping: 'passphrase', passphrase: PASSPHRASE });
  await fill(app, 'orders');
  await changeMembers(app, 'orders');
  await inApp('clusters', 'snapshot', 'orders', join(files, 'orders.db'));
  for (const format of ['jsonl', 'yaml']) {
    const scope = { kind: 'prefix', prefix: Buffer.alloc(0) };
    const items = await app.follow('keys.export', { clusterId: 'orders', scope, format });
    await writeFile(join(files, `orders.${format}`), items.map((item) => item.text ?? '').join(''));
  }
  await makeOtherClusters(app, join(files, 'orders.db'));
  await writeUpFolder(checkout, app, join(home, 'up'));
  await writeSecured(checkout, app, home);
  await addProfiles(app, files);
  await writeLaterData(checkout, app, home);
  await writeProgressData(checkout, app, home);
  writeKeptFolder(checkout, home);
  await writeFile(join(files, 'profiles.json'), (await app.call('profiles.export')).text);
  await keepAll(app);

  await app.call('clusters.stop', { clusterId: 'orders' });
  await app.call('clusters.stop', { clusterId: 'copy' }, 'Copy');

  const { nodes } = await inApp('clusters', 'status', 'journal');
  // The kill follows the last write immediately, so the latest changes are only in the write-ahead log.
  await fill(app, 'journal');
  app.process.kill('SIGKILL');
  for (const { pid } of nodes) process.kill(pid, 'SIGKILL');
  await once(app.process, 'exit');
}

/** Writes text and binary values, several revisions, deletions, transactions and leases, and compacts midway. */
async function fill(app: AppProgram, clusterId: string): Promise<void> {
  const put = (key: string | Buffer, value: string | Buffer, more = {}) =>
    app.call('keys.put', { clusterId, key: Buffer.from(key), value: Buffer.from(value), ...more });
  const remove = (...keys: string[]) =>
    app.call('keys.delete', { clusterId, keys: keys.map((key) => Buffer.from(key)) });
  await put('/orders/1', 'tea');
  await put('/orders/1', 'tea, two cups');
  await put('/orders/2', 'coffee');
  await put('/gone/before the compaction', 'x');
  await remove('/gone/before the compaction');
  await put('/menü/茶', '☕ 1,20 €');
  await put(Buffer.of(0, 255, 16, 128), Buffer.of(0, 1, 2, 254, 255));
  const { revision } = await put('/empty', '');
  await app.call('storage.compact', { clusterId, revision, physical: true });

  const { id: lease } = await app.call('leases.grant', { clusterId, ttl: LONG });
  await app.call('leases.grant', { clusterId, ttl: LONG, id: 'cafe' });
  await put('/sessions/a', 'on a lease', { lease });
  await put('/sessions/b', 'on the same', { lease });
  await put('/orders/1', 'tea, three cups');
  await put('/large', 'many words '.repeat(2_000));
  await put('/gone/since', 'y');
  await remove('/gone/since', '/orders/2');
  await put('/orders/2', 'back again');
  const puts = ['/orders/3', '/orders/4'].map((key) => {
    return { kind: 'put', key: Buffer.from(key), value: Buffer.from('together') };
  });
  await app.call('keys.txn', { clusterId, compare: [], success: puts, failure: [] });
}

/** Replaces the first member with a fourth, which receives its data as a snapshot. */
async function changeMembers(app: AppProgram, clusterId: string): Promise<void> {
  // The app validates a change against the last member status, which it polls only while a client follows the cluster.
  const change = async (name: string, input = {}) => {
    const isUp = ({ nodes }: Reply) => nodes.every(({ term }: Reply) => term !== null);
    await app.follow('cluster.overview', { clusterId }, isUp);
    return app.call(name, { clusterId, ...input });
  };
  const { id } = await until(() => change('members.add'));
  await until(() => change('members.promote', { id }));
  const { members } = await app.call('members.list', { clusterId });
  const first = members.find(({ name }: Reply) => name === 'n1');
  await until(() => change('members.remove', { id: first.id, deleteData: true }));
}

async function makeOtherClusters(app: AppProgram, snapshot: string): Promise<void> {
  const create = (input: object) => app.call('clusters.createLocal', { nodes: 1, ...input });
  await create({ name: 'Journal', basePort: PORTS.journal });
  const clientHost = 'copy.test=127.0.0.1';
  await create({ name: 'Copy', basePort: PORTS.copy, restoreFrom: snapshot, clientHost });
  await create({
    name: 'Archive',
    nodes: 3,
    basePort: PORTS.archive,
    start: false,
    timing: 'etcd',
    quotaBytes: 64 * 1024 * 1024,
    strictCapability: true,
    autoCompaction: { mode: 'periodic', retention: '12h' },
  });
  for (const clusterId of ['journal', 'copy']) {
    await until(() => app.call('keys.bounds', { clusterId }));
  }
}

/** Writes the folder of a `raftdeck up` cluster, which the app fills as a remote cluster. */
async function writeUpFolder(checkout: string, app: AppProgram, dataDir: string): Promise<void> {
  const ports = ['--nodes', '1', '--base-port', String(PORTS.up)];
  const up = await startUp(checkout, [...ports, '--data-dir', dataDir]);
  const { endpoints } = up.printed;
  const { id } = await app.call('clusters.addRemote', {
    name: 'Up',
    endpoints: endpoints.map((url: string) => new URL(url).host),
  });
  await fill(app, id);
  await up.stop();
}

async function addProfiles(app: AppProgram, files: string): Promise<void> {
  const [cert, key] = [join(files, 'tls.crt'), join(files, 'tls.key')];
  const subject = ['-subj', '/CN=app', '-addext', 'subjectAltName=IP:127.0.0.1,DNS:localhost'];
  const kind = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes'];
  const paths = ['-keyout', key, '-out', cert, '-days', '36500'];
  execFileSync('openssl', ['req', '-x509', ...kind, ...subject, ...paths], { stdio: 'ignore' });
  const file = (path: string) => ({ kind: 'file', path });
  await app.call('clusters.addRemote', {
    name: 'By files',
    endpoints: ['https://etcd-1.example:2379', 'https://etcd-2.example:2379'],
    tls: { ca: file(cert), cert: file(cert), key: file(key), serverName: 'localhost' },
  });
  const pasted = async (path: string) => ({ kind: 'pem', pem: await readFile(path, 'utf8') });
  await app.call('clusters.addRemote', {
    name: 'By pasted texts',
    endpoints: ['https://etcd.example:2379'],
    tls: { ca: await pasted(cert), cert: await pasted(cert), key: await pasted(key) },
    user: { name: 'root', password: 'pässword' },
    keepAliveSeconds: 30,
    timeoutSeconds: 12,
  });
  const routes = {
    'By SSH': { via: { kind: 'ssh', host: `ssh://jo@127.0.0.1:${PROXY_PORT + 1}` } },
    'By proxy': { via: { kind: 'proxy', url: `http://jo:sesame@127.0.0.1:${PROXY_PORT}` } },
    Unverified: { tls: { skipVerify: true } },
  };
  const endpoints = [`https://127.0.0.1:${PROXY_PORT + 2}`];
  for (const [name, route] of Object.entries(routes)) {
    await app.call('clusters.addRemote', { name, endpoints, ...route });
  }
}

/** Writes all other data that the app stores. */
async function keepAll(app: AppProgram): Promise<void> {
  await app.call('settings.set', {
    theme: 'dark',
    language: 'zh',
    density: 'compact',
    startClusters: 'lastRun',
    quitClusters: 'stop',
    closeToTray: true,
    notifyTrouble: false,
    confirmStop: false,
    hideValues: true,
  });
  const [topic, other] = await app.call('storeComparison.topics');
  for (const { id: topicId, rows } of [topic, other]) {
    const text = `Mine, about ${topicId}: 我的\nsecond line`;
    await app.call('storeComparison.setNote', { topicId, rowId: rows[0].id, text });
  }
  await app.call('clusters.setLook', { clusterId: 'orders', color: 'teal', group: 'Shop' });
  await app.call('clusters.setLook', { clusterId: 'archive', color: null, group: 'Old' });
  await app.call('clusters.setReadOnly', { clusterId: 'archive', readOnly: true });
  await app.call('clusters.guard', { clusterId: 'copy' });
  await app.call('clusters.arrange', { clusterIds: ['journal', 'orders'] });
}
