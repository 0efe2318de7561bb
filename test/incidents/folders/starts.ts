/** Starts real etcd on a copy of a folder, without the other members, and reports what happened. */
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '#base/testing/wait.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { TestServer } from '#remote/testing/server.ts';
import { url } from '../../support/tools.ts';
import { type Keys, readKeys } from './originals.ts';

const PROBE = { key: Buffer.from('/probe'), value: Buffer.from('written') };
/** etcd logs this after each five seconds in which its own first write was not applied. */
const STALL = /failed to publish local member/g;
const MAX_STALLS = 3;
const REPORTED_LOG_CHARS = 4_000;

export interface Served {
  keys: Keys;
  revision: number;
  memberId: bigint;
  /** The keys at the requested earlier revision; null if that is compacted. */
  earlierKeys: Keys | null;
}

/** Copies dial the peer ports of their original cluster, so they keep to three other ports and never meet each other. */
export interface Launcher {
  program: string;
  ports: number[];
}

interface Run {
  server: TestServer;
  clientUrl: string;
  metricsUrl: string;
}

async function runOnCopy<T>(
  launcher: Launcher,
  dir: string,
  isForced: boolean,
  observe: (run: Run) => Promise<T>,
): Promise<{ result: T; log: string }> {
  const dataDir = `${dir}-${isForced ? 'forced' : 'normal'}`;
  cpSync(dir, join(dataDir, 'member'), { recursive: true });
  const [clientUrl = '', peerUrl, metricsUrl = ''] = launcher.ports.map((port) => url(port));
  const server = new TestServer(
    [launcher.program],
    [
      ...[`--data-dir=${dataDir}`, '--logger=zap', `--force-new-cluster=${isForced}`],
      ...[`--listen-client-urls=${clientUrl}`, `--advertise-client-urls=${clientUrl}`],
      ...[`--listen-peer-urls=${peerUrl}`, `--listen-metrics-urls=${metricsUrl}`],
      ...['--heartbeat-interval=20', '--election-timeout=100'],
    ],
  );
  try {
    const result = await observe({ server, clientUrl, metricsUrl });
    return { result, log: server.stderr };
  } catch (cause) {
    throw new Error(`etcd's outcome is unclear: ${server.stderr.slice(-REPORTED_LOG_CHARS)}`, {
      cause,
    });
  } finally {
    await server.kill();
    rmSync(dataDir, { recursive: true });
  }
}

/** The result is whether the member replays its committed entries and keeps running. */
export function startNormally(
  launcher: Launcher,
  dir: string,
  memberId: string,
): Promise<{ result: boolean; log: string }> {
  return runOnCopy(launcher, dir, false, async ({ server, metricsUrl }) => {
    await until('etcd exits or replays its WAL', async () => {
      return server.hasEnded || (await hasReplayed(server.stderr, metricsUrl));
    });
    if (!server.stderr.includes(`newRaft ${memberId} `)) return false;
    // A member exits a second after it has replayed its own removal.
    if (server.stderr.includes(`"removed-remote-peer-id":"${memberId}"`)) {
      await until('the removed member exits', () => server.hasEnded);
    }
    return !server.hasEnded;
  });
}

async function hasReplayed(log: string, metricsUrl: string): Promise<boolean> {
  const [, commit, applied] = /newRaft .* commit: (\d+), applied: (\d+)/.exec(log) ?? [];
  if (commit === undefined || !log.includes('serving metrics')) return false;
  const metrics = await fetch(`${metricsUrl}/metrics`)
    .then((response) => response.text())
    .catch(() => null);
  const reached = /^etcd_server_proposals_applied_total (\d+)/m.exec(metrics ?? '')?.[1];
  return reached !== undefined && Math.max(Number(applied), Number(reached)) >= Number(commit);
}

/** The result is what the member serves after --force-new-cluster, or null unless it also accepts a write. */
export function startForced(
  launcher: Launcher,
  dir: string,
  earlierRevision: number,
): Promise<{ result: Served | null; log: string }> {
  return runOnCopy(launcher, dir, true, async ({ server, clientUrl }) => {
    const isReady = () => server.stderr.includes('serving client traffic');
    const hasStalled = () => (server.stderr.match(STALL)?.length ?? 0) >= MAX_STALLS;
    await until('etcd exits, serves or stalls', () => server.hasEnded || isReady() || hasStalled());
    if (server.hasEnded || !isReady()) return null;
    const etcd = new EtcdConnection([clientUrl], { timeoutMs: 20_000 });
    const serve = async () => {
      const earlier = await readKeys(etcd, earlierRevision).catch(() => null);
      const served = { ...(await readKeys(etcd)), earlierKeys: earlier?.keys ?? null };
      await etcd.put(PROBE);
      return (await etcd.range({ key: PROBE.key })).kvs.length === 1 ? served : null;
    };
    const exited = server.exit.then(() => null);
    return Promise.race([serve().catch(() => null), exited]).finally(() => etcd.dispose());
  });
}
