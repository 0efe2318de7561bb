/** A one-node cluster that the recorded commands reach through a relay, which injects faults into their writes. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { isWrite } from '../robustness/interruptions/injector.ts';
import { type Gate, Relay, type Request } from '../robustness/interruptions/network/relay.ts';
import { AppProgram, command, type Reply, type RunningCommand, startUp } from './program.ts';

/** The name of the saved connection to the cluster. */
export const LOSSY_NAME = 'lossy';

/** Like the ports in write-data.ts, these are outside the ranges that tests use. */
const NODE_PORT = 9_780;
const RELAY_PORT = 9_785;
const NODE_URL = `http://127.0.0.1:${NODE_PORT}`;

/** Decides what happens to a command's write. `index` counts its writes from 0. */
export type Fault = (request: Request, index: number, child: ChildProcess) => Gate | undefined;

/** The arguments of `raftdeck keys`, or the calls of an app for what has no command. */
export type Writer = string | ((app: AppProgram) => Promise<unknown>);

/** Returns the JSON and the messages of a command. An app runs until `fault` kills it. */
export type RunWriter = (writer: Writer, fault?: Fault) => Promise<string>;

export function startLossyCluster(checkout: string, home: string): Promise<RunningCommand> {
  const ports = ['--nodes', '1', '--base-port', String(NODE_PORT)];
  return startUp(checkout, [...ports, '--data-dir', join(home, 'lossy-cluster')]);
}

/** Returns the ID of the connection in a data folder that `throughRelay` has written. */
export async function lossyClusterId(app: AppProgram): Promise<string> {
  return (await app.call('clusters.list'))[0].id;
}

/** Saves a connection to the running cluster in a new data folder, and lets `write` run commands on it. */
export async function throughRelay(
  checkout: string,
  dataDir: string,
  write: (run: RunWriter) => Promise<void>,
): Promise<void> {
  const relay = await openRelay();
  const where = ['--data-dir', dataDir];
  try {
    await command(checkout, ['connections', 'add', LOSSY_NAME, '--endpoints', relay.url, ...where]);
    await write(async (writer, fault) => {
      const inject = (child: ChildProcess): void => {
        let count = 0;
        relay.options.intercept = (request) =>
          isWrite(request) ? fault?.(request, count++, child) : undefined;
      };
      if (typeof writer !== 'string') {
        const app = await AppProgram.start(checkout, dataDir);
        inject(app.process);
        await Promise.race([writer(app), once(app.process, 'exit')]).finally(() => app.stop());
        return '';
      }
      const args = ['keys', ...writer.split(' '), '--cluster', LOSSY_NAME, ...where, '--json'];
      const child = spawn(process.execPath, [join(checkout, 'bin/raftdeck'), ...args]);
      inject(child);
      return (await Promise.all([text(child.stdout), text(child.stderr)])).join('');
    });
  } finally {
    relay.close();
  }
  // The tests reach the cluster without the relay.
  const remotes = join(dataDir, 'remotes.json');
  writeFileSync(remotes, readFileSync(remotes, 'utf8').replaceAll(relay.url, NODE_URL));
}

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

/** Returns the value of each key. That of a key with a lease ends with `@` and the lease's ID. */
export async function readLossyKeys(prefix: string): Promise<Record<string, string>> {
  const { kvs = [] } = await post('kv/range', toRange(prefix));
  return Object.fromEntries(
    kvs.map(({ key, value, lease }: Reply) => [
      atob(key),
      atob(value) + (lease ? `@${lease}` : ''),
    ]),
  );
}

/** Takes values as `readLossyKeys` returns them. */
export async function putLossyKeys(keys: Record<string, string>): Promise<void> {
  const puts = Object.entries(keys).map(([key, stored]) => {
    const [value = '', lease] = stored.split('@');
    return { request_put: { key: btoa(key), value: btoa(value), lease } };
  });
  while (puts.length > 0) await post('kv/txn', { success: puts.splice(0, 100) });
}

/** Returns the revision of the deletion. */
export async function deleteLossyKeys(prefix: string): Promise<string> {
  return (await post('kv/deleterange', toRange(prefix))).header.revision;
}

function toRange(prefix: string): object {
  return { key: btoa(prefix), range_end: btoa(prefix.replace(/\/$/, '0')) };
}

export async function post(method: string, request: object): Promise<Reply> {
  const body = JSON.stringify(request);
  const response = await fetch(`${NODE_URL}/v3/${method}`, { method: 'POST', body });
  if (!response.ok) throw new Error(`${method}: ${await response.text()}`);
  return response.json();
}
