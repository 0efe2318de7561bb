/** Watches that an action opens in addition to those of the screen, and streams that it closes immediately. */
import { setTimeout as sleep } from 'node:timers/promises';
import { prefixEnd } from '#base/bytes.ts';
import { fail, YES } from '../oracles/verdict.ts';
import type { Scene } from '../scene.ts';
import type { Command } from '../system/app.ts';
import { Watcher } from '../watcher.ts';
import { createKeys, nameKeys } from './keys.ts';

const BURSTS = 5;
const BURST_PAUSE_MS = 150;
const CHURNED_STREAMS = 24;
const POLL_MS = 25;

/** Watches from a past revision while keys are written. A quiet watch first sees nothing for `quietMs`. */
export async function watchKeys(scene: Scene, quietMs: number): Promise<void> {
  const { lane, world, prefix } = scene;
  const startRevision = await createKeys(scene, nameKeys(scene, 'a', 3));
  const watcher = new Watcher(world, prefix);
  const open = (): Command | undefined => {
    if (scene.episode.driver !== 'contract') return startCommand(scene, watcher, startRevision);
    watcher.open(lane.session, scene.clusterId, { startRevision });
    return undefined;
  };
  lane.watchers.add(watcher);
  if (quietMs === 0) await scene.begin();
  const command = open();
  if (quietMs > 0) {
    await sleep(quietMs);
    await scene.begin();
  }
  while (!watcher.hasOpened && !watcher.hasEnded) await sleep(POLL_MS);
  for (let burst = 0; burst < BURSTS; burst++) {
    if (quietMs === 0) await createKeys(scene, nameKeys(scene, `burst-${burst}`, 10));
    await sleep(BURST_PAUSE_MS);
  }
  await checkLive(scene, watcher);
  command?.process.kill('SIGINT');
  await command?.exit;
  watcher.close();
  lane.watchers.delete(watcher);
  scene.record('watch events', await watcher.judge());
}

/** Checks that a last event arrives, unless the watch was ended for a reason that it may give. */
async function checkLive(scene: Scene, watcher: Watcher): Promise<void> {
  const { lane, world, prefix } = scene;
  for (let count = -1; count !== scene.faults.length && !watcher.hasEnded;) {
    await scene.settle();
    count = scene.faults.length;
    const startMs = Date.now();
    const key = `${prefix}last-${count}`;
    let hasArrived = false;
    watcher.onEvent = (event) => {
      hasArrived ||= event.key === key;
    };
    const revision = await world.witness.write([[key, 'last']]);
    // If the watch reconnects later, the gap of a compaction or a restore may cover the event. The oracle judges that gap.
    const hasPassed = () => watcher.liveSinceMs !== null && watcher.resumedRevision > revision;
    const isOver = () =>
      hasArrived || hasPassed() || watcher.hasEnded || count !== scene.faults.length;
    const describe = () => (watcher.liveSinceMs === null ? watcher.problem : 'behind');
    const findProblem = () => (isOver() ? null : `the action's watch (${describe()})`);
    const verdict = await world.stalls.within(lane.recoveryMs, findProblem, startMs);
    if (hasArrived || verdict.result !== 'yes') scene.record('live again', verdict);
  }
  if (!watcher.hasEnded) return;
  const endings = ['interrupt', 'killedCommand', 'killedApp', 'interruptedApp'];
  const wasStopped = scene.faults.some(({ name }) => endings.includes(name));
  const hasReason = /raftdeck: .*(compacted|restored|replaced)/.test(watcher.problem);
  if (wasStopped || hasReason) return;
  // A command may fail if it cannot connect at its start, but not once it is watching.
  if (!watcher.hasOpened) scene.recordEnd(watcher.problem);
  else scene.record('live again', fail(`the action's watch has ${watcher.problem}`));
}

/** Runs `keys watch`, and passes what it prints to the watcher. */
function startCommand(scene: Scene, watcher: Watcher, revision: number): Command {
  const args = ['keys', 'watch', '--prefix', scene.prefix, '--rev', String(revision)];
  const command = scene.startCommand(...args);
  watcher.startAt(revision);
  let lineCount = 0;
  command.process.stdout?.on('data', () => {
    const lines = command.parseLines<{ key?: string; value?: string; modRevision: number }>();
    const events = lines
      .slice(lineCount)
      .flatMap(({ key, value = null, modRevision }) =>
        key === undefined ? [] : { key, state: value, revision: modRevision },
      );
    lineCount = lines.length;
    watcher.takeEvents(events);
  });
  command.process.stderr?.on('data', (text: string) => {
    const last = text.trim().split('\n').at(-1) ?? '';
    if (text.includes('cannot check whether')) watcher.noteUnchecked();
    if (last.startsWith('Watching')) watcher.take({ kind: 'opened', revision, node: '' });
    if (last.endsWith('Reconnecting.'))
      watcher.take({ kind: 'reconnecting', nextRevision: 0, error: last });
  });
  void command.exit.then((code) => {
    const gap = /before revision (\d+) have been compacted/.exec(command.stderr)?.[1];
    const isReplaced = /^raftdeck: .*(restored|replaced)/m.test(command.stderr);
    const mayLackDeletions = command.stderr.includes('possibly the deletions');
    const details = { compactRevision: Number(gap), ...(mayLackDeletions && { mayLackDeletions }) };
    if (gap !== undefined) watcher.take({ kind: 'compacted', ...details });
    if (isReplaced) watcher.take({ kind: 'replaced', revision });
    if (gap !== undefined || isReplaced) {
      scene.record(
        'reported completion',
        code === 0 ? fail('a watch exits with 0 after a gap') : YES,
      );
    }
    watcher.take({ kind: 'failed', error: `exit code ${code}: ${command.stderr.trim()}` });
  });
  return command;
}

/** Opens streams, and closes each before or just after it has reached the server. The lane then counts what remains. */
export async function churnStreams(scene: Scene): Promise<void> {
  const { lane, clusterId, random } = scene;
  const key = Buffer.from(scene.prefix);
  const rangeEnd = prefixEnd(key);
  const ignore = (): void => {};
  const openers = [
    () => lane.session.open('watch.open', { clusterId, key, rangeEnd }, ignore),
    () => {
      const spans = [{ from: key, until: rangeEnd, limit: 10 }];
      return lane.session.open('keys.follow', { clusterId, spans }, ignore);
    },
    () => lane.session.open('keys.scan', { clusterId, prefix: key, detail: 'values' }, ignore),
  ];
  await createKeys(scene, nameKeys(scene, 'a', 20));
  await scene.begin();
  for (let i = 0; i < CHURNED_STREAMS; i++) {
    const close = openers[random.below(openers.length)]?.();
    const delayMs = random.below(2) * random.below(8);
    if (delayMs > 0) await sleep(delayMs);
    close?.();
  }
}
