import { setFlagsFromString } from 'node:v8';
import { errorMessage } from '../base/errors.ts';
import type { Logger } from '../base/logger.ts';
import { sharedTokens } from './auth/jwt.ts';
import { openSecrets } from './auth/secrets.ts';
import { type ListenerDeps, listenForClients } from './client-listener.ts';
import { DatabaseNode } from './database/node.ts';
import { NodeCounters } from './metrics/node-counters.ts';
import { stopSignal } from './stop-signal.ts';

/** Time that running calls get when the node is asked to stop. */
const STOP_GRACE_MS = 1_000;
const RETRY_MS = 1_000;

type ServeDeps = Omit<ListenerDeps, 'secrets' | 'member' | 'counters'>;

/**
 * Serves what a database keeps, until the process is asked to stop. If the database has lost what it had committed, all
 * connections are closed and the node begins anew: nobody may go on from revisions that never were.
 */
export async function serveDatabase(url: string, deps: ServeDeps): Promise<void> {
  const { logger, clock } = deps;
  // Requests wait for the database, so V8 takes some of their objects for long-lived and makes them in the old heap. There
  // they keep all that they refer to: a full collection each second.
  setFlagsFromString('--no-allocation-site-pretenuring');
  const stopped = stopSignal(logger).then(() => 'stopped' as const);
  let end = await serveOnce(url, deps, stopped);
  while (end !== 'stopped') {
    logger.info('beginning anew');
    end = await serveOnce(url, deps, stopped).catch(async (error: unknown) => {
      // In the middle of a failover it may be away for a while.
      logger.warn('the database cannot be used yet', { reason: errorMessage(error) });
      const pause = new Promise<'lost'>((resolve) =>
        clock.setTimer(RETRY_MS, () => resolve('lost')),
      );
      return Promise.race([stopped, pause]);
    });
  }
}

async function serveOnce(
  url: string,
  deps: ServeDeps,
  stopped: Promise<'stopped'>,
): Promise<'stopped' | 'lost'> {
  const { config, logger, clock } = deps;
  let lose: () => void = () => {};
  const lost = new Promise<'lost'>((resolve) => {
    lose = () => resolve('lost');
  });
  const node = await DatabaseNode.open({
    config,
    url,
    clock,
    logger,
    onLoss: (reason) => {
      warnOfLoss(logger, reason);
      lose();
    },
  });
  const secrets = await openSecrets(config, clock);
  // Those of calls know who serves them.
  const counters = new NodeCounters();
  secrets.signed ??= await sharedTokens(node.tokenSecret, secrets.tokenTtlMs, clock);
  try {
    const listener = await listenForClients(node, { ...deps, secrets, counters });
    logger.info('serving clients', { urls: config.listenClientUrls });
    const end = await Promise.race([stopped, lost]);
    await listener.stop(end === 'lost' ? 0 : STOP_GRACE_MS);
    return end;
  } finally {
    await node.stop();
    logger.info('stopped');
  }
}

function warnOfLoss(logger: Logger, reason: string): void {
  logger.error('the database has lost committed changes, perhaps in a failover', { reason });
}
