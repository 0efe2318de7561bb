/** Writes and reads the data that the fifth release added: journals with overlapped writes, and kept test folders. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as after } from 'node:timers/promises';
import { SlowLink } from '#remote/testing/slow-link.ts';
import { programPath } from '../support/programs/find.ts';
import { type AppProgram, command, type Reply } from './program.ts';
import { asJson, SECURED, tlsFlags } from './secured.ts';
import { storedRequest } from './stored.ts';

/** The operations b1 and b2 were deleting these prefixes when they were killed. */
export const OVERLAPPED = ['/overlapped-1/', '/overlapped-2/'] as const;

const ROUND_TRIP_MS = 200;

/** A user's test, which loses a response and fails. */
const FAILING_TEST = `
  etcdctl put /bank/balance 100
  raftdeck fault lost-response
  etcdctl put /bank/balance 110
  exit 1`;

/** Returns flags that name the secured cluster through a saved connection, in a data folder of its own. */
export function distantFlags(home: string): string[] {
  return ['--cluster', 'distant', '--data-dir', join(home, 'distant')];
}

/** Kills two deletions while each has several transactions in flight, which only a distant cluster gets. */
export async function writeOverlappedJournals(checkout: string, home: string): Promise<void> {
  const dataDir = join(home, 'distant');
  const link = await SlowLink.open({ roundTripMs: ROUND_TRIP_MS });
  link.leadsTo(`https://127.0.0.1:${SECURED.port}`);
  const { host } = new URL(link.url);
  const connection = ['distant', '--endpoints', `https://${host}`, ...tlsFlags(home)];
  await command(checkout, ['connections', 'add', ...connection, '--data-dir', dataDir]);
  for (const [i, prefix] of OVERLAPPED.entries()) {
    const remove = ['keys', 'delete', '--yes', '--prefix', prefix, ...distantFlags(home)];
    const child = spawn(process.execPath, [join(checkout, 'bin/raftdeck'), ...remove]);
    const exited = once(child, 'exit');
    const isOverlapping = () =>
      readdirSync(dataDir, { recursive: true, encoding: 'utf8' }).some((file) =>
        file.endsWith(`b${i + 1}.journal.pending`),
      );
    while (child.exitCode === null && !isOverlapping()) await after(5);
    // By then the transactions have been sent, and their responses have not arrived.
    await after(0.75 * ROUND_TRIP_MS);
    child.kill('SIGKILL');
    await exited;
    if (!isOverlapping()) throw new Error('The command had no writes in flight. Record again.');
  }
  link.close();
  // The tests reach the cluster without the link.
  const remotes = join(dataDir, 'remotes.json');
  writeFileSync(
    remotes,
    readFileSync(remotes, 'utf8').replaceAll(host, `127.0.0.1:${SECURED.port}`),
  );
}

export function writeKeptFolder(checkout: string, home: string): void {
  const TMPDIR = join(home, 'temporary');
  mkdirSync(TMPDIR);
  const folders = [join(checkout, 'bin'), dirname(programPath('etcdctl')), process.env.PATH];
  const env = { ...process.env, TMPDIR, PATH: folders.join(':') };
  const args = ['run', '--keep-on-failure', '--', 'sh', '-c', FAILING_TEST];
  spawnSync('raftdeck', args, { env });
  const folder = readdirSync(TMPDIR, { recursive: true, encoding: 'utf8' }).find((file) =>
    file.endsWith('requests.jsonl'),
  );
  if (folder === undefined) throw new Error('The failed test left no folder.');
  renameSync(join(TMPDIR, folder, '..'), join(home, 'kept'));
}

export async function readKeptFolder(app: AppProgram, home: string): Promise<Reply> {
  const { id: clusterId, snapshot } = await app.call('snapshots.open', {
    path: join(home, 'kept'),
  });
  const input = { clusterId, filter: {}, newest: 1_000, withMessages: true };
  const { rows } = await app.first('clients.requests', input);
  return asJson({
    keys: snapshot.keys,
    requests: snapshot.keptRequests,
    rows: rows.map(storedRequest),
  });
}
