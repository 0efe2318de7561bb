/** Writes and reads the data that the sixth release added: journals with lost and oversized writes. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { isWrite } from '../robustness/interruptions/injector.ts';
import { type Gate, Relay, type Request } from '../robustness/interruptions/network/relay.ts';
import { command, type Reply, type RunningCommand, startUp } from './program.ts';
import { numberedKeys } from './secured.ts';

/** The number of keys in each operation: enough for three transactions. */
export const LOSSY_KEYS = 300;

/** Like the ports in write-data.ts, these are outside the ranges that tests use. */
const NODE_PORT = 9_780;
const RELAY_PORT = 9_785;
const NODE_URL = `http://127.0.0.1:${NODE_PORT}`;
const PREFIXES = ['/unverified/', '/source/', '/skipped/', '/held/', '/half/', '/reverted/'];

/** Decides what happens to a command's write. `index` counts its writes from 0. */
type Fault = (request: Request, index: number, child: ChildProcess) => Gate | undefined;

export function startLossyCluster(checkout: string, home: string): Promise<RunningCommand> {
  const ports = ['--nodes', '1', '--base-port', String(NODE_PORT)];
  return startUp(checkout, [...ports, '--data-dir', join(home, 'lossy-cluster')]);
}

export function lossyFlags(home: string): string[] {
  return ['--cluster', 'lossy', '--data-dir', join(home, 'lossy')];
}

export async function readLossyKeys(prefix: string): Promise<Record<string, string>> {
  const { kvs = [] } = await post('range', toRange(prefix));
  return Object.fromEntries(kvs.map(({ key, value }: Reply) => [atob(key), atob(value)]));
}

export async function writeLossyJournals(checkout: string, home: string): Promise<void> {
  const dataDir = join(home, 'lossy');
  const cluster = await startLossyCluster(checkout, home);
  const relay = await openRelay();
  try {
    for (const prefix of PREFIXES) await putKeys(prefix);
    const connection = ['lossy', '--endpoints', relay.url, '--data-dir', dataDir];
    await command(checkout, ['connections', 'add', ...connection]);
    for (const [line, expected, fault] of STEPS) {
      const args = ['keys', ...line.split(' '), ...lossyFlags(home), '--json'];
      const child = spawn(process.execPath, [join(checkout, 'bin/raftdeck'), ...args]);
      let count = 0;
      relay.options.intercept = (request) =>
        isWrite(request) ? fault?.(request, count++, child) : undefined;
      const output = (await Promise.all([text(child.stdout), text(child.stderr)])).join('');
      if (!expected.test(output)) throw new Error(`keys ${line} printed: ${output}`);
    }
  } finally {
    relay.close();
    await cluster.stop();
  }
  // The tests reach the cluster without the relay.
  const remotes = join(dataDir, 'remotes.json');
  writeFileSync(remotes, readFileSync(remotes, 'utf8').replaceAll(relay.url, NODE_URL));
}

/** Loses the first response, while another client deletes a prefix and compacts the history. */
function loseHistory(prefix: string): Fault {
  const lose = async (request: Request): Promise<void> => {
    await post('deleterange', toRange(prefix));
    const { header } = await post('put', { key: btoa('/other') });
    await post('compaction', { revision: header.revision, physical: true });
    request.reset();
  };
  return (request, index) => (index === 0 ? { after: () => lose(request) } : undefined);
}

const rejectOneKey: Fault = (request) =>
  request.body.includes('/0007') ? { before: async () => request.reject(413) } : undefined;

const rejectAfterFirst: Fault = (request, index) =>
  index > 0 ? { before: async () => request.reject(403) } : undefined;

/** Kills the command before its first response, and deletes the new keys, as the worker of a queue does. */
const killAndConsume: Fault = (_request, _index, child) => ({
  after: async () => {
    await post('deleterange', toRange('/consumed/'));
    child.kill('SIGKILL');
    await once(child, 'exit');
  },
});

/** The operations b1 to b11, each with the output which shows that its fault has struck. */
const STEPS: [line: string, expected: RegExp, fault?: Fault][] = [
  ['delete --yes --prefix /unverified/', /"unverified":128/, loseHistory('/nothing/')],
  ['copy --prefix /source/ --to /undecided/', /cannot tell whether/, loseHistory('/undecided/')],
  ['delete --yes --prefix /skipped/', /"tooLarge":1/, rejectOneKey],
  ['delete --yes --prefix /held/', /"changed":300/],
  ['undo b4', /"changed":299/, rejectOneKey],
  ['delete --yes --prefix /half/', /"changed":300/],
  ['undo b6', /"changed":128/, rejectAfterFirst],
  ['delete --yes --prefix /reverted/', /"changed":300/],
  ['undo b8', /"changed":128/, rejectAfterFirst],
  ['undo b9', /"changed":128/],
  ['copy --prefix /source/ --to /consumed/', /^[^{]*$/, killAndConsume],
];

function openRelay(): Promise<Relay> {
  return Relay.open({
    port: RELAY_PORT,
    target: () => NODE_URL,
    intercept: () => undefined,
    rewriteMembers: (response) =>
      Buffer.from(response.toString('latin1').replace(`:${NODE_PORT}`, `:${RELAY_PORT}`), 'latin1'),
    latencyMs: 0,
    maxStreams: 100,
  });
}

async function putKeys(prefix: string): Promise<void> {
  const puts = Object.entries(numberedKeys(prefix, LOSSY_KEYS)).map(([key, value]) => ({
    request_put: { key: btoa(key), value: btoa(value) },
  }));
  while (puts.length > 0) await post('txn', { success: puts.splice(0, 100) });
}

function toRange(prefix: string): object {
  return { key: btoa(prefix), range_end: btoa(prefix.replace(/\/$/, '0')) };
}

async function post(method: string, request: object): Promise<Reply> {
  const body = JSON.stringify(request);
  const response = await fetch(`${NODE_URL}/v3/kv/${method}`, { method: 'POST', body });
  if (!response.ok) throw new Error(`${method}: ${await response.text()}`);
  return response.json();
}
