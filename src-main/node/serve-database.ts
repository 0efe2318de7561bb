import { setFlagsFromString } from 'node:v8';
import { errorMessage } from '#base/errors.ts';
import { sharedTokens } from './auth/jwt.ts';
import { openSecrets } from './auth/secrets.ts';
import { type ListenerDeps, listenForClients } from './client-listener.ts';
import { reportListening } from './control/listener.ts';
import type { Handover } from './database/admission.ts';
import type { OnReset, ResetCause } from './database/head-tracker.ts';
import { DatabaseNode } from './database/node.ts';
import { NodeCounters } from './metrics/node-counters.ts';
import { stopSignal } from './stop-signal.ts';

/** How long calls in progress may take to finish during shutdown. */
const STOP_GRACE_MS = 1_000;
const RETRY_MS = 1_000;

type ServeDeps = Omit<ListenerDeps, 'secrets' | 'member' | 'counters'>;

const RESET_MESSAGES: Record<ResetCause, string> = {
  lost: 'the database has lost committed changes, perhaps in a failover',
  unverified:
    'cannot verify that the database has all committed changes, because they were compacted',
  replaced: 'the tables were replaced, perhaps by a restore; waiting until they are complete',
  undecodable: 'stopped serving because the access settings cannot be decoded',
};

/** Why a node ended: a signal, or a reset after which a new node takes over. */
type End = 'stopped' | { handover: Handover | undefined };

/**
 * Serves the keys in a database until the process is asked to stop. If the database has lost commits, all client connections
 * are closed and a new node takes over, which first makes sure that no client can resume from a lost revision.
 */
export async function serveDatabase(url: string, deps: ServeDeps): Promise<void> {
  const { logger, clock } = deps;
  // Requests wait for the database, so V8 treats some of their objects as long-lived and allocates them in the old
  // generation. There they retain everything that they reference, which causes a full collection every second.
  setFlagsFromString('--no-allocation-site-pretenuring');
  const stopped = stopSignal(logger).then(() => 'stopped' as const);
  let end = await serveOnce(url, deps, stopped, undefined);
  while (end !== 'stopped') {
    const reset = end;
    logger.info('reopening the database');
    end = await serveOnce(url, deps, stopped, reset.handover).catch(async (error: unknown) => {
      // The database may be unavailable for a while during a failover.
      logger.warn('the database cannot be used yet', { reason: errorMessage(error) });
      const pause = new Promise<End>((resolve) => clock.setTimer(RETRY_MS, () => resolve(reset)));
      return Promise.race([stopped, pause]);
    });
  }
}

async function serveOnce(
  url: string,
  deps: ServeDeps,
  stopped: Promise<'stopped'>,
  previous: Handover | undefined,
): Promise<End> {
  const { config, logger, clock } = deps;
  const reset = Promise.withResolvers<'reset'>();
  const onReset: OnReset = (reason, cause) => {
    logger.error(RESET_MESSAGES[cause], { reason });
    reset.resolve('reset');
  };
  const node = await DatabaseNode.open({ config, url, clock, logger, onReset, previous });
  const secrets = await openSecrets(config, clock);
  // Each node needs new counters, because the call counters reference the methods that serve them.
  const counters = new NodeCounters();
  secrets.signed ??= await sharedTokens(node.tokenSecret, secrets.tokenTtlMs, clock);
  try {
    const listener = await listenForClients(node, { ...deps, secrets, counters });
    reportListening(config, logger);
    const end = await Promise.race([stopped, reset.promise]);
    await listener.stop(end === 'reset' ? 0 : STOP_GRACE_MS);
    return end === 'reset' ? { handover: node.handover } : end;
  } finally {
    await node.stop();
    logger.info('stopped');
  }
}
