import { expect, test } from 'vitest';
import { examineLines } from '#common/startup/examine.ts';
import { renderInApp } from '#testing/app.ts';
import { downNode, node, overview, summary } from '#testing/fake-client.ts';
import LogOffers from './LogOffers.svelte';

const FATAL = '{"level":"fatal","msg":"discovery failed","error":"walpb: crc mismatch <b>"}';

function renderRemote(health: 'healthy' | 'unreachable') {
  const cluster = summary({ kind: 'remote', engine: null, health });
  return renderInApp(LogOffers, { overview: overview([node('m0')], { cluster }) });
}

function paste(text: string): void {
  const clipboardData = { files: [], getData: () => text };
  document.body.dispatchEvent(
    Object.assign(new Event('paste', { bubbles: true }), { clipboardData }),
  );
}

test('offers nothing for a healthy cluster', () => {
  expect(renderRemote('healthy').view.textContent.trim()).toBe('');
});

test('examines a pasted log of an unreachable cluster, and keeps its line as text', async () => {
  const { click, find } = renderRemote('unreachable');
  await click('examine-log');
  await find('log-text');
  paste('some other text');
  expect((await find('log-note')).textContent).toContain("recognised as etcd's");
  paste(FATAL);
  expect((await find('log-verdict')).dataset.cause).toBe('wal-damaged');
  expect((await find('log-quote')).textContent).toContain(FATAL);
  expect((await find('plan')).textContent).toContain('whether the other members have a quorum');
});

test('shows a fatal line once, and says that its cause is unknown', async () => {
  const { click, find } = renderRemote('unreachable');
  await click('examine-log');
  await find('log-text');
  paste('{"level":"fatal","caller":"etcdmain/etcd.go:1","msg":"something new"}');
  const { textContent } = await find('log-verdict');
  expect(textContent).toContain('whose cause is unknown');
  expect(textContent.match(/something new/g)).toHaveLength(1);
});

test.each(['warn', 'fatal'])('shows a warning and a %s record that share a line', async (level) => {
  const { click, find } = renderRemote('unreachable');
  await click('examine-log');
  await find('log-text');
  const record = (level: string, msg: string) =>
    JSON.stringify({ level, ts: '2026-01-01T00:00:00.000Z', caller: 'etcdmain/etcd.go:1', msg });
  paste(record('warn', 'first oddity') + record(level, 'second oddity'));
  const { textContent } = await find('log-verdict');
  expect(textContent.match(/\w+ oddity/g)?.sort()).toEqual(['first oddity', 'second oddity']);
});

test('explains the exit of a local node with steps for a local cluster', async () => {
  const crashed = downNode('n1', 'crashed');
  Object.assign(crashed.process ?? {}, { exitCause: examineLines([FATAL])?.cause });
  const { click, find } = renderInApp(LogOffers, { overview: overview([crashed]) });
  expect((await find('exit-cause')).textContent).toContain('n1 exited: The WAL is damaged');
  await click('explain-exit');
  expect((await find('plan')).textContent).toContain('raftdeck clusters restore');
});
