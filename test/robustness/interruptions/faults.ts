/** The faults. Each one starts at a request, either before the server receives it or before its response returns. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Relay, Request } from './network/relay.ts';
import type { Route } from './network/route.ts';
import { PROGRESS_MS } from './oracles/streams.ts';
import type { Fault } from './schedule.ts';
import type { AppProcess, Command } from './system/app.ts';
import type { Servers } from './system/servers.ts';

/** A request of this size is rejected together with all larger ones. A smaller one stands only for itself. */
const MIN_LIMIT_BYTES = 2_048;
/** A partial compaction keeps more than a connected watch may lag, so that it justifies no gap. */
export const RETAINED_MS = PROGRESS_MS + 4_000;

export interface FaultSite {
  fault: Fault;
  request: Request;
  /** The relays that fail: those of the lane or, for a partial fault, only that of the request. */
  relays: readonly Relay[];
  route: Route;
  allRelays: readonly Relay[];
  servers: Servers;
  app: AppProcess;
  /** The command that the action is running. */
  command: Command | undefined;
  /** Lets the request or response continue. Otherwise it waits until the fault is over. */
  release(): void;
  /** Cancels the action's current call or stream, as closing its dialog does. */
  cancel(): void;
  /** Does what the user does after fixing a login. */
  retry(): Promise<void>;
  onRejected(request: Request): void;
  onRestarted(): Promise<unknown>;
}

export interface FaultKind {
  /**
   * - link: the network of one lane.
   * - caller: the action's command or call. It can also strike during another fault.
   * - shared: all lanes, which therefore start their actions together.
   */
  scope: 'link' | 'caller' | 'shared';
  weight: number;
  /** Servers and proxies do this in normal operation, so it must not fail an action. */
  isRoutine?: true;
  /** It ends as soon as it has struck. */
  isInstant?: true;
  /** The relay must read the requests, which TLS prevents. */
  isHttp?: true;
  needs?: 'auth' | 'tunnel' | 'command' | 'action';
  inject(site: FaultSite): Promise<void> | void;
}

export const FAULTS = {
  reset: { scope: 'link', weight: 5, inject: (site) => breakCables(site, cutCable) },
  refusal: { scope: 'link', weight: 2, inject: refuseConnections },
  lostResponse: { scope: 'link', weight: 4, isHttp: true, inject: loseResponse },
  silence: {
    scope: 'link',
    weight: 3,
    inject: (site) => breakCables(site, ({ cable }) => cable.hold()),
  },
  deadConnection: {
    scope: 'link',
    weight: 2,
    isInstant: true,
    inject: (site) => breakCables(site, ({ cable }) => cable.abandon()),
  },
  silentForwarder: {
    scope: 'link',
    weight: 3,
    inject: (site) => breakCables(site, swallowConnections),
  },
  goAway: {
    scope: 'link',
    weight: 3,
    isHttp: true,
    isRoutine: true,
    isInstant: true,
    inject: ({ request }) => request.goAway(),
  },
  idleCut: {
    scope: 'link',
    weight: 2,
    isHttp: true,
    isRoutine: true,
    isInstant: true,
    inject: ({ relays }) => resetStreams(relays),
  },
  http413: { scope: 'link', weight: 2, isHttp: true, needs: 'action', inject: limitSize },
  http502: { scope: 'link', weight: 2, isHttp: true, inject: (site) => failBackend(site, 502) },
  http503: { scope: 'link', weight: 2, isHttp: true, inject: (site) => failBackend(site, 503) },
  expiredToken: {
    scope: 'link',
    weight: 3,
    isHttp: true,
    isRoutine: true,
    isInstant: true,
    needs: 'auth',
    inject: ({ route }) => {
      for (const relay of route.relays) relay.expireTokens();
    },
  },
  rejectedLogin: { scope: 'link', weight: 5, needs: 'tunnel', inject: rejectLogins },
  compaction: { scope: 'link', weight: 3, isInstant: true, inject: compact },
  interrupt: { scope: 'caller', weight: 4, isInstant: true, needs: 'action', inject: interrupt },
  killedCommand: {
    scope: 'caller',
    weight: 6,
    isInstant: true,
    needs: 'command',
    inject: async ({ command }) => {
      command?.process.kill('SIGKILL');
      await command?.exit;
    },
  },
  frozenCommand: {
    scope: 'caller',
    weight: 3,
    needs: 'command',
    inject: (site) => freeze(site, (signal) => site.command?.process.kill(signal)),
  },
  killedMember: { scope: 'shared', weight: 3, inject: killMember },
  restore: { scope: 'shared', weight: 3, isInstant: true, inject: restore },
  frozenApp: {
    scope: 'shared',
    weight: 2,
    inject: (site) => freeze(site, (signal) => site.app.signal(signal)),
  },
  interruptedApp: {
    scope: 'shared',
    weight: 1,
    isInstant: true,
    inject: (site) => restartApp(site, 'SIGINT'),
  },
  killedApp: {
    scope: 'shared',
    weight: 2,
    isInstant: true,
    inject: (site) => restartApp(site, 'SIGKILL'),
  },
} as const satisfies Record<string, FaultKind>;

export type FaultName = keyof typeof FAULTS;

export const kindOf = ({ name }: Pick<Fault, 'name'>): FaultKind => FAULTS[name];

function cutCable({ cable }: Relay): void {
  cable.cut(true);
}

function swallowConnections({ cable }: Relay): void {
  cable.cut();
  cable.swallow();
}

function resetStreams(relays: readonly Relay[]): void {
  for (const stream of relays.flatMap(({ streams }) => streams)) stream.reset();
}

async function breakCables(site: FaultSite, damage: (relay: Relay) => void): Promise<void> {
  for (const relay of site.relays) damage(relay);
  site.release();
  await sleep(site.fault.ms);
  for (const { cable } of site.relays) cable.heal();
}

async function refuseConnections({ relays, fault, release }: FaultSite): Promise<void> {
  for (const { cable } of relays) cable.close();
  release();
  await sleep(fault.ms);
  for (const { cable, options } of relays) await cable.open(options.port);
}

/** Only this request or its response is lost, while its connection keeps working. */
async function loseResponse({ request, fault }: FaultSite): Promise<void> {
  await sleep(fault.ms);
  request.reset();
}

/** A proxy that loses its backend after it has forwarded a request responds with the same status. */
async function failBackend({ relays, request, fault }: FaultSite, status: number): Promise<void> {
  request.reject(status);
  resetStreams(relays);
  for (const relay of relays) relay.statusFor = () => status;
  await sleep(fault.ms);
  for (const relay of relays) relay.statusFor = () => null;
}

async function limitSize({ route, request, fault, release, onRejected }: FaultSite): Promise<void> {
  const { method, body } = request;
  const isOverLimit = (one: Request): boolean =>
    one.method === method &&
    (body.length >= MIN_LIMIT_BYTES ? one.body.length >= body.length : one.body.equals(body));
  for (const relay of route.relays) {
    relay.statusFor = (one) => {
      if (!isOverLimit(one)) return null;
      onRejected(one);
      return 413;
    };
  }
  release();
  await sleep(fault.ms);
  for (const relay of route.relays) relay.statusFor = () => null;
}

async function rejectLogins({ route, fault, release, retry }: FaultSite): Promise<void> {
  route.rejectsLogins = true;
  for (const { cable } of route.relays) cable.cut();
  release();
  await sleep(fault.ms);
  route.rejectsLogins = false;
  await retry();
}

/** A partial compaction keeps the recent history, as a periodic one does. */
async function compact({ servers: { witness }, fault }: FaultSite): Promise<void> {
  const { history } = witness;
  const chooseOld = () => history.revisionAt(Date.now() - RETAINED_MS);
  if (fault.isPartial && (await witness.compact(chooseOld))) return;
  await witness.compact(() => history.revision);
}

function interrupt({ command, cancel }: FaultSite): void {
  if (command === undefined) cancel();
  else command.process.kill('SIGINT');
}

async function freeze(site: FaultSite, send: (signal: NodeJS.Signals) => void): Promise<void> {
  send('SIGSTOP');
  site.release();
  await sleep(site.fault.ms);
  send('SIGCONT');
}

/** Kills the leader or, for a partial fault, the member that has the request. */
async function killMember({ servers, request, fault, release }: FaultSite): Promise<void> {
  const url = fault.isPartial ? request.target : await servers.findLeader();
  await servers.killMember(url, fault.ms, release);
}

function restore({ servers, allRelays, fault, release }: FaultSite): Promise<void> {
  return servers.restore(!fault.isPartial, () => {
    for (const relay of allRelays) relay.disconnect();
    release();
  });
}

async function restartApp(site: FaultSite, signal: NodeJS.Signals): Promise<void> {
  const stopped = site.app.stop(signal);
  site.release();
  await stopped;
  await site.app.start();
  await site.onRestarted();
}
