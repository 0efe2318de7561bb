/**
 * Writes the data that the eleventh release added: the revision that a cluster served before its reset, a peer port that
 * has moved, and a move that still waits for a quorum.
 */
import { once } from 'node:events';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { type ClusterDefinition, readDefinition } from '#supervisor/definition.ts';
import { command, type Reply } from './program.ts';

export const MOVED_PORTS = { moved: 9_680, waiting: 9_690 };
/** The cluster `moved` had this revision before its reset. */
export const SERVED_REVISION = 6;

export function movedCommand(checkout: string, home: string, ...args: string[]): Promise<Reply> {
  return command(checkout, [...args, '--data-dir', join(home, 'moved')]);
}

export async function peerPortsOf(home: string, id: string): Promise<number[]> {
  const dir = join(home, 'moved/clusters', id);
  const definition: ClusterDefinition | null = await readDefinition(dir);
  if (definition === null) throw new Error(`${dir} has no definition`);
  return definition.nodes.map(({ peerPort }) => peerPort);
}

export async function writeMovedData(checkout: string, home: string): Promise<void> {
  const run = (...args: string[]) => movedCommand(checkout, home, ...args);
  const startWithoutPeerPorts = async (id: string) => {
    const ports = await peerPortsOf(home, id);
    const servers = ports.map((port) => createServer().listen(port, '127.0.0.1'));
    await Promise.all(servers.map((server) => once(server, 'listening')));
    await run('clusters', 'start', id).finally(() => {
      for (const server of servers) server.close();
    });
  };

  await run('clusters', 'create', 'moved', '--nodes', '1', '--port', String(MOVED_PORTS.moved));
  for (let revision = 2; revision <= SERVED_REVISION; revision++) {
    await run('keys', 'put', '/counter', String(revision), '--cluster', 'moved');
  }
  await run('clusters', 'reset', 'moved', '--yes');
  await run('keys', 'put', '/after-reset', 'kept', '--cluster', 'moved');
  await run('clusters', 'stop', 'moved');
  await startWithoutPeerPorts('moved');
  await run('clusters', 'stop', 'moved');

  await run('clusters', 'create', 'waiting', '--port', String(MOVED_PORTS.waiting));
  await run('keys', 'put', '/before-move', 'kept', '--cluster', 'waiting');
  await run('clusters', 'stop', 'waiting');
  // This start fails, and leaves the move to the next one.
  await startWithoutPeerPorts('waiting').catch(() => {});
}
