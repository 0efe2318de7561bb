/** Writes a secured local cluster with users, and finished and interrupted operations on its keys. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readdir, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { makeCertificate } from '#certificates/certificate.ts';
import { writeLaterOperations } from './later-data.ts';
import { OVERLAPPED, writeOverlappedJournals } from './overlap-data.ts';
import { type AppProgram, command, type Reply } from './program.ts';
import { started } from './queries.ts';
import { addressFlags, MANY, numberedKeys, SECURED, tlsFolder } from './secured.ts';

const { clusterId } = SECURED;
/** A journal of this size holds a few transactions. */
const KILL_AT_BYTES = 40_000;

export async function writeSecured(checkout: string, app: AppProgram, home: string): Promise<void> {
  await app.call('clusters.createLocal', { name: 'Secured', nodes: 1, basePort: SECURED.port });
  await started(app, clusterId);
  await writeLongLivedCertificates(tlsFolder(home));
  await app.call('clusters.secure', { clusterId });
  const shop = { right: 'read', key: Buffer.from('/shop/'), rangeEnd: Buffer.from('/shop0') };
  await app.call('users.setRole', { clusterId, name: 'reader', permissions: [shop] });
  await app.call('users.add', { clusterId, name: 'ann', password: 'änn', roles: ['reader'] });

  await putKeys(app, { ...numberedKeys('/deleted/', 3), ...numberedKeys('/cli-deleted/', 3) });
  await putKeys(app, { ...numberedKeys('/moved/', MANY), ...numberedKeys('/cli-killed/', MANY) });
  await writeOperations(app);
  await writeLaterOperations(checkout, app, home);
  await writeCommandOperations(checkout, home);
  for (const prefix of OVERLAPPED) await putKeys(app, numberedKeys(prefix, MANY));
  await writeOverlappedJournals(checkout, home);
  await app.call('clusters.stop', { clusterId });
}

/** The app keeps certificates that it finds. Its own would make the test depend on the date. */
async function writeLongLivedCertificates(folder: string): Promise<void> {
  const validity = { from: new Date('2020-01-01'), days: 36_500 };
  const issuer = makeCertificate({ ...validity, commonName: 'Raftdeck', isAuthority: true });
  const certificates = {
    authority: issuer,
    node: makeCertificate({ ...validity, issuer, hosts: ['127.0.0.1', '::1', 'localhost'] }),
    client: makeCertificate({ ...validity, issuer, commonName: 'root' }),
    program: makeCertificate({ ...validity, issuer }),
  };
  await mkdir(folder, { mode: 0o700 });
  for (const [name, { certPem, keyPem }] of Object.entries(certificates)) {
    await writeFile(join(folder, `${name}.pem`), certPem + keyPem, { mode: 0o600 });
  }
}

async function putKeys(app: AppProgram, keys: Record<string, string>): Promise<void> {
  const puts = Object.entries(keys).map(([key, value]) => {
    return { kind: 'put', key: Buffer.from(key), value: Buffer.from(value) };
  });
  while (puts.length > 0) {
    await app.call('keys.txn', {
      clusterId,
      compare: [],
      success: puts.splice(0, 50),
      failure: [],
    });
  }
}

/** b1 and b2 are a finished delete and import. b3 and b4 are a cancelled import and move. */
async function writeOperations(app: AppProgram): Promise<void> {
  const change = async (prefix: string, action: object) => {
    const { newest: revision } = await app.call('keys.bounds', { clusterId });
    return { clusterId, scope: { kind: 'prefix', prefix: Buffer.from(prefix) }, action, revision };
  };
  const stage = async (keys: object) => {
    const { id } = await app.call('keys.importOpen', { clusterId, format: 'jsonl' });
    const lines = Object.entries(keys).map(([key, value]) => JSON.stringify({ key, value }));
    await app.call('keys.importChunk', { clusterId, id, bytes: Buffer.from(lines.join('\n')) });
    const input = { clusterId, id, overwrite: true };
    return { ...input, revision: (await app.follow('keys.importCheck', input)).at(-1).revision };
  };
  await app.follow('keys.bulkRun', await change('/deleted/', { kind: 'delete' }));
  await app.follow('keys.importRun', await stage(numberedKeys('/imported/', 3)));
  await interrupt(app, 'keys.importRun', await stage(numberedKeys('/resumed/', MANY)));
  const [from, to] = [Buffer.from('/moved/'), Buffer.from('/elsewhere/')];
  const move = { kind: 'move', from, to, replace: false };
  await interrupt(app, 'keys.bulkRun', await change('/moved/', move));
}

async function interrupt(app: AppProgram, name: string, input: object): Promise<void> {
  await app.follow(name, input, ({ transactions }) => transactions > 0);
  const isIdle = ([newest]: Reply) => !newest.isRunning;
  const [newest] = (await app.follow('keys.operations', { clusterId }, isIdle)).at(-1);
  if (!newest.canResume) throw new Error(`${name} finished before it was cancelled. Record again.`);
}

/** b1 is a finished delete. The command is killed during b2, another delete. */
async function writeCommandOperations(checkout: string, home: string): Promise<void> {
  const remove = ['keys', 'delete', '--yes', ...addressFlags(home), '--prefix'];
  await command(checkout, [...remove, '/cli-deleted/']);
  const files = await readdir(join(home, 'cli'), { recursive: true });
  const first = files.find((file) => file.endsWith('b1.journal')) as string;
  const journal = join(home, 'cli', first.replace('b1.journal', 'b2.journal'));
  const child = spawn(process.execPath, [
    join(checkout, 'bin/raftdeck'),
    ...remove,
    '/cli-killed/',
  ]);
  const exited = once(child, 'exit');
  const size = async () => (await stat(journal).catch(() => null))?.size ?? 0;
  while (child.exitCode === null && (await size()) < KILL_AT_BYTES) await setImmediate();
  child.kill('SIGKILL');
  const [, signal] = await exited;
  if (signal === null) throw new Error('The command exited before it was killed. Record again.');
}
