/**
 * Leaves every view open in turn, and reads from etcd what that has caused. Its alert rules count failed calls, and
 * every Raft entry is a write to disk. IDLE_SECONDS=N sets the time for each view.
 */

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { ETCD, hasEtcd } from '#remote/testing/etcd.ts';
import { enableAuth, etcdctl } from '#remote/testing/etcdctl.ts';
import { ROOT, TestCluster, type TestMember } from '../../support/cluster.ts';
import { builtEtcd } from '../../support/etcd-versions.ts';
import { inFull } from '../../support/full.ts';
import { MutualTls } from '../../support/mutual-tls.ts';
import { expect, goTo, healthy, ownApp, sidebarViews, test } from '../fixtures.ts';

/** Longer than the interval of every view's polls, apart from those that run throughout the test. */
const IDLE_MS = 1_000 * Number(process.env.IDLE_SECONDS ?? 12);
const WRITE_EVERY_MS = 2_000;
const MAX_PERIODS = 3;
const SERVERS = {
  'the installed etcd': hasEtcd ? ETCD : undefined,
  'etcd 3.7': builtEtcd('3.7.4'),
};
/** The codes of etcd's rule etcdHighNumberOfFailedGRPCRequests. */
const ALERTING =
  /Unknown|FailedPrecondition|ResourceExhausted|Internal|Unavailable|DataLoss|DeadlineExceeded/;

/** Opening all views causes this much, such as one read of the users. A poll that repeats rarely would add to it. */
const MAX_FROM_OPENING = { entries: 15, failuresOfOneKind: 5 };

/** The Raft entries that changed no key, as `entries`, and the failed calls by method and code. */
type Traces = Record<string, number>;

/** Returns only the counts that have risen since `before`. */
async function readTraces({ clientUrl }: TestMember, before: Traces = {}): Promise<Traces> {
  const text = await (await fetch(`${clientUrl}/metrics`)).text();
  const gauge = (name: string) => Number(new RegExp(`^${name} (\\S+)$`, 'm').exec(text)?.[1]);
  const entries =
    gauge('etcd_server_proposals_committed_total') - gauge('etcd_debugging_mvcc_current_revision');
  expect(entries).toBeGreaterThan(0);
  const counts: Traces = { entries };
  for (const [, code, method, count] of text.matchAll(
    /^grpc_server_handled_total.*code="(\w+)".*method="(\w+)".* (\S+)$/gm,
  )) {
    if (code !== 'OK' && code !== 'Canceled') counts[`${method} ${code}`] = Number(count);
  }
  const risen = Object.entries(counts).map(([name, count]) => [name, count - (before[name] ?? 0)]);
  return Object.fromEntries(risen.filter(([, count]) => count !== 0));
}

function fill({ address }: TestMember, hasAuth: boolean): void {
  const ctl = (...args: string[]) => etcdctl('--endpoints', address, ...args);
  ctl(
    'put',
    '/registry/pods/shop/web',
    '{"apiVersion":"v1","kind":"Pod","metadata":{"name":"web","uid":"1"}}',
  );
  for (const key of ['/app/instance', '/other/instance']) {
    ctl('put', key, 'up', '--lease', ctl('lease', 'grant', '3600').split(' ')[1] ?? '');
  }
  if (hasAuth) enableAuth(ctl);
}

async function visitEveryView(page: Page, member: TestMember, asRoot: string[]): Promise<void> {
  /** Another client keeps writing, because some views read again only after a write. */
  const stayIdle = async (): Promise<Traces> => {
    const before = await readTraces(member);
    for (let passedMs = 0; passedMs < IDLE_MS; passedMs += WRITE_EVERY_MS) {
      etcdctl(...asRoot, 'put', '/app/beat', String(passedMs));
      await page.waitForTimeout(WRITE_EVERY_MS);
    }
    return readTraces(member, before);
  };
  /** A poll shows in every period, unlike a single call that opening a view or connecting has caused. */
  const expectQuiet = async (view: string): Promise<void> => {
    for (let period = 1; period < MAX_PERIODS; period++) {
      if (Object.keys(await stayIdle()).length === 0) return;
    }
    expect.soft(await stayIdle(), view).toEqual({});
  };
  await stayIdle();
  const connected = await readTraces(member);
  for (const view of [...(await sidebarViews(page)), 'compare']) {
    await goTo(page, view);
    await expectQuiet(view);
  }
  const { entries = 0, ...failed } = await readTraces(member, connected);
  console.log(`${test.info().title}: ${entries} entries, failed calls ${JSON.stringify(failed)}`);
  expect(entries).toBeLessThanOrEqual(MAX_FROM_OPENING.entries);
  expect(Math.max(0, ...Object.values(failed))).toBeLessThanOrEqual(
    MAX_FROM_OPENING.failuresOfOneKind,
  );
  expect(Object.keys(await readTraces(member)).join()).not.toMatch(ALERTING);
}

for (const [server, program] of Object.entries(SERVERS)) {
  for (const user of ['a certificate user', 'a restricted user']) {
    test(`an idle window of ${user} leaves no trace on ${server}`, {
      tag: [ownApp.tag, inFull.tag],
    }, async ({ page, dataDir }) => {
      test.skip(program === undefined || !hasEtcd, 'this etcd is missing');
      test.setTimeout(240_000 + 12 * MAX_PERIODS * IDLE_MS);
      const member = (
        await TestCluster.prepare({ engine: 'etcd', command: [program as string] })
      ).at(0);
      try {
        const tls = new MutualTls(member.dir);
        const url = await tls.addListener(member);
        const as = (name: string) => ['--endpoints', url, ...tls.client(name).flags];
        await member.start();
        fill(member, user === 'a restricted user');
        const words = ['connections', 'add', 'prod', ...as('somebody'), '--data-dir', dataDir];
        execFileSync(join(ROOT, 'bin/raftdeck'), words);
        await page.getByTestId('sidebar-prod').click();
        await healthy(page);
        await visitEveryView(page, member, as('root'));
      } finally {
        await member.dispose();
      }
    });
  }
}
