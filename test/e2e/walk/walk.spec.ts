// The random walk through the UI. README.md in this folder describes it.
import type { Page } from '@playwright/test';
import { connectToApp } from '#hosts/control/client.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { ANY_ENGINE, hasEtcd } from '#remote/testing/etcd.ts';
import { enableAuth, etcdctl } from '#remote/testing/etcdctl.ts';
import { fillStore } from '#services/kubernetes/testing/fill-store.ts';
import { startMember } from '../../support/cluster.ts';
import { builtEtcd } from '../../support/etcd-versions.ts';
import { inFull } from '../../support/full.ts';
import { openCompany } from '../company.ts';
import { test as base, endpoints, expect, healthy, ownApp, sidebarViews } from '../fixtures.ts';
import { Driver } from './driver.ts';
import { SCENES } from './live-scenes.ts';
import { KINDS, SCHEMAS } from './live-values.ts';
import { Walk, type WalkPlan } from './walk.ts';
import { Writer } from './writer.ts';

const RUN = 'npm run test:e2e -- --project=browser walk.spec';
/** This seed visits Keys in Chinese, which also checks the translations. */
const SHORT_SEED = 4;
const QUICK_PLAN = { seed: 1, repeatedViews: 0, actions: 2, isThorough: false };
/** Its values change, but no key appears or expires, so a seed meets the same controls on a machine of any speed. */
const CALM_COMPANY = { size: 'small', ttlSeconds: 3_600, writeEveryMs: 1_000 } as const;
/** The test's timeout only ends a walk that hangs, because each step has its own limit. */
const TIMEOUT_MS = 3_600_000;

interface Fixtures {
  /** A long walk uses etcd and more keys, and has instances that fail. */
  isLong: boolean;
  /** Provides `dev` with a running application, and a remote cluster with Kubernetes objects. */
  prepareClusters: WalkPlan['prepareClusters'];
  /** Has a writer for `dev`. `prepareClusters` adds one for its remote cluster. */
  writers: Map<string, Writer>;
}

const test = base.extend<Fixtures>({
  isLong: [false, { option: true }],
  writers: async ({ app: { page } }, use) => {
    await healthy(page);
    const writers = new Map([['dev', new Writer(await endpoints(page))]]);
    await use(writers);
    for (const writer of writers.values()) writer.dispose();
  },
  prepareClusters: async ({ app: { page }, dataDir, isLong, writers }, use) => {
    const [member] = await Promise.all([
      startMember(isLong ? ANY_ENGINE : 'raftdeck'),
      healthy(page),
    ]);
    const remote = new EtcdConnection([member.clientUrl], { timeoutMs: 60_000 });
    await fillStore(remote).finally(() => remote.dispose());
    const company = await openCompany(
      await endpoints(page),
      isLong ? { hasIncidents: true } : CALM_COMPANY,
    );
    const app = await connectToApp(dataDir);
    if (app === null) throw new Error('The app is not running.');
    const far = await app.call('clusters.addRemote', { name: 'far', endpoints: [member.address] });
    writers.set(far.id, new Writer([member.clientUrl]));
    await writers.get('dev')?.create(['json', 'gzip', 'message']);
    await writers.get(far.id)?.create(KINDS);
    for (const clusterId of writers.keys())
      await app.call('values.setSchemas', { clusterId, ...SCHEMAS });

    await use(async () => {
      const clusters = await app.call('clusters.list', {});
      for (const { id: clusterId, name, health, guarded } of isLong ? clusters : []) {
        app.confirm = name;
        // These fail if the walk has broken the cluster in another way, which is a state worth visiting too.
        await Promise.allSettled([
          guarded && app.call('clusters.unguard', { clusterId }),
          health === 'stopped' && app.call('clusters.start', { clusterId }),
          health !== 'healthy' && app.call('faults.heal', { clusterId, startNodes: true }),
        ]);
      }
      return clusters.map(({ id }) => id);
    });
    app.close();
    await company.close();
    await member.dispose();
  },
});

test.describe.configure({ timeout: TIMEOUT_MS });
// biome-ignore lint/correctness/noEmptyPattern: Playwright reads the names of what a hook needs.
test.beforeEach(({}, { project }) => {
  test.skip(
    project.name !== 'browser',
    'The walk is confined at the WebSocket, which Electron does not use',
  );
});

function scenesNamed(...names: string[]) {
  return SCENES.filter(({ name }) => names.includes(name));
}

test('a short walk through a local cluster finds no problem', {
  tag: [inFull.tag, ownApp.tag],
}, async ({ app: { page }, writers }) => {
  const views = await sidebarViews(page);
  const company = await openCompany(await endpoints(page), CALM_COMPANY);
  try {
    const driver = await Driver.attach(page, { reach: 'keys' });
    const command = `${RUN} -g "short walk"`;
    const plan = { ...QUICK_PLAN, seed: SHORT_SEED, activeViews: ['keys'], command };
    const live = {
      writers,
      scenes: scenesNamed(
        'reading gzip',
        'a value that shrinks in a hidden tab',
        'a write between a hover and its click',
      ),
    };
    const walk = new Walk(driver, { ...plan, live, prepareClusters: async () => ['dev'] });
    await walk.run();
    expect(walk.live.comparisons).toBeGreaterThan(5);
    const visited = walk.visits.map((visit) => visit.replace(/^dev\/| \w+$/g, ''));
    expect(visited).toEqual(expect.arrayContaining(views));
    expect(walk.visits).toContain('dev/keys zh');
    expect(driver.steps).toEqual(expect.arrayContaining(['press mod+/', 'press /', 'press F']));
  } finally {
    await company.close();
  }
});

test('a walk through every view finds no problem', { tag: [ownApp.tag, inFull.tag] }, async ({
  app,
  prepareClusters,
  writers,
}) => {
  const driver = await Driver.attach(app.page, { reach: 'keys' });
  const command = `${RUN} -g "every view"`;
  const walk = new Walk(driver, {
    ...QUICK_PLAN,
    live: { writers, scenes: [] },
    command,
    prepareClusters,
  });
  await walk.run();
  expect(walk.live.comparisons).toBeGreaterThan(5);
  const visited = walk.visits.join('\n');
  for (const part of [/^dev\/keys /m, /\/kubernetes /, / en$/m, / zh$/m])
    expect(visited).toMatch(part);
});

test('a writer disturbs no scene', { tag: [ownApp.tag, inFull.tag] }, async ({
  app,
  prepareClusters,
  writers,
}) => {
  const driver = await Driver.attach(app.page, { reach: 'keys' });
  const live = { writers, scenes: SCENES, skipsRest: true } as const;
  const walk = new Walk(driver, {
    ...QUICK_PLAN,
    live,
    command: `${RUN} -g "no scene"`,
    prepareClusters,
  });
  await walk.run();
  expect(driver.steps).toEqual(expect.arrayContaining(SCENES.map(({ name }) => `scene: ${name}`)));
  expect(walk.live.comparisons).toBeGreaterThan(SCENES.length * 4);
  expect(walk.live.racedButtons).toContain('history-older');
});

test('a walk as a restricted user finds no problem', { tag: [ownApp.tag, inFull.tag] }, async ({
  app: { page },
  dataDir,
}) => {
  // etcd 3.4 lets every user list the leases.
  const etcd = builtEtcd('3.7.4');
  test.skip(!hasEtcd || !etcd, 'etcdctl or the build of etcd 3.7 is missing');
  const [member] = await Promise.all([
    startMember('etcd', [], { command: [etcd as string] }),
    healthy(page),
  ]);
  const app = await connectToApp(dataDir);
  try {
    if (app === null) throw new Error('The app is not running.');
    shareBetweenTeams((...args) => etcdctl(`--endpoints=${member.address}`, ...args));
    const user = { name: 'somebody', password: 'word' };
    const { id } = await app.call('clusters.addRemote', {
      name: 'shared',
      endpoints: [member.address],
      user,
    });
    const driver = await Driver.attach(page, { reach: 'keys' });
    const plan = {
      ...QUICK_PLAN,
      actions: 6,
      isRestricted: true,
      command: `${RUN} -g "restricted user"`,
    } as const;
    const walk = new Walk(driver, { ...plan, prepareClusters: async () => [id] });
    await walk.run();
    for (const view of ['keys', 'watch', 'history', 'leases'])
      expect(walk.visits.join()).toContain(`/${view} `);
  } finally {
    app?.close();
    await member.dispose();
  }
});

/** Lets `somebody` write two prefixes and read a third. Those and another team's prefix have a plain and a leased key. */
function shareBetweenTeams(ctl: (...args: string[]) => string): void {
  for (const prefix of ['/app/', '/services/app/', '/shared/', '/services/other/']) {
    const [, lease] = ctl('lease', 'grant', '3600').split(' ');
    ctl('put', `${prefix}settings`, '{"retries":3}');
    ctl('put', `${prefix}instance`, 'up', `--lease=${lease}`);
  }
  enableAuth(ctl);
  const grant = ['--user=root:secret', 'role', 'grant-permission', '--prefix', 'app'];
  ctl(...grant, 'readwrite', '/services/app/');
  ctl(...grant, 'read', '/shared/');
}

test('a walk in two windows finds no problem', { tag: [ownApp.tag, inFull.tag] }, async ({
  app: { page },
  dataDir,
}) => {
  await healthy(page);
  const driver = await Driver.attach(page, { reach: 'keys' });
  const walk = new Walk(driver, {
    ...QUICK_PLAN,
    activeViews: ['watch', 'store-comparison'],
    twoWindows: { dataDir, controls: 12, skipsRest: true },
    command: `${RUN} -g "two windows"`,
    prepareClusters: async () => ['dev'],
  });
  await walk.run();
  for (const part of [/watch-list/, /watch-rules/, /^note /m])
    expect(walk.sharedValues.join('\n')).toMatch(part);
});

test.describe(() => {
  test.use({ isLong: true });
  const { WALK_SEED, WALK_SEEDS = '1' } = process.env;
  const count = WALK_SEED === undefined ? 0 : Number(WALK_SEEDS);
  for (let seed = Number(WALK_SEED); seed < Number(WALK_SEED) + count; seed++) {
    test(
      `a long walk with seed ${seed} finds no problem`,
      ownApp,
      async ({ app, dataDir, prepareClusters, writers }) => {
        const driver = await Driver.attach(app.page, { reach: 'clusters' });
        const command = `WALK_SEED=${seed} ${RUN} -g "long walk"`;
        const plan = { seed, repeatedViews: 4, actions: 50, isThorough: true };
        const twoWindows = { dataDir, controls: 3 };
        await new Walk(driver, {
          ...plan,
          twoWindows,
          live: { writers, scenes: SCENES },
          command,
          prepareClusters,
        }).run();
        console.log(
          `${driver.steps.length} steps. Refused: ${[...driver.gateway.refused].join(', ')}`,
        );
      },
    );
  }
});

/** Each function runs in the page, and plants a defect. */
const DEFECTS: [title: string, report: RegExp, plant: () => void][] = [
  [
    'an exception',
    /^Exception: Error: planted/,
    () => addEventListener('hashchange', () => Promise.reject(new Error('planted'))),
  ],
  [
    'a console error',
    /^Console error: planted/,
    () => addEventListener('hashchange', () => console.error('planted')),
  ],
  [
    'a dialog that does not return the focus',
    /^Lost focus/,
    () => addEventListener('close', () => (document.activeElement as HTMLElement).blur(), true),
  ],
  [
    'English in the Chinese UI',
    /^Missing translation: \["Cancel"\]/,
    () => addEventListener('hashchange', () => document.body.setAttribute('title', 'Cancel')),
  ],
  [
    'a request without a response',
    /^Never finishes loading/,
    () =>
      addEventListener('hashchange', () => {
        WebSocket.prototype.send = () => {};
      }),
  ],
  [
    'streams that are never closed',
    /^Streams accumulate/,
    () => {
      const { send } = WebSocket.prototype;
      WebSocket.prototype.send = function (frame) {
        const isClose = new TextDecoder()
          .decode((frame as Uint8Array).slice(0, 10))
          .includes('close');
        if (!isClose) send.call(this, frame);
      };
    },
  ],
  [
    'detached elements that stay in memory',
    /^DOM nodes accumulate/,
    () => {
      const copies: Node[] = [];
      addEventListener('hashchange', () => copies.push(document.body.cloneNode(true)));
    },
  ],
];

/** These defects appear only beside a writer, in the named scene. */
const LIVE_DEFECTS: [title: string, report: RegExp, scene: string, plant: () => void][] = [
  [
    'a value that scrolls when it is written',
    /^Disturbed by a write: the top line/,
    'reading json',
    () =>
      addEventListener('animationstart', ({ target }) => {
        if ((target as HTMLElement).dataset.testid !== 'key-changed') return;
        document
          .querySelector('.code')
          ?.shadowRoot?.querySelector('.cm-scroller')
          ?.scrollBy(0, 100);
      }),
  ],
  [
    'a draft that differs from the screen',
    /^Lost typing: no draft/,
    'a value that shrinks in a hidden tab',
    () => {
      const { put } = IDBObjectStore.prototype;
      IDBObjectStore.prototype.put = function (draft, key) {
        return put.call(this, { ...draft, text: draft.text.slice(0, -1) }, key);
      };
    },
  ],
  [
    "a name that changes before the previous key's value",
    /^Wrong value: of-flat\d under/,
    'a write between a hover and its click',
    () =>
      addEventListener('pointerover', ({ target }) => {
        const name = (target as Element).closest('[role=gridcell][title]')?.getAttribute('title');
        const tab = document.querySelector('[data-testid=key-tab] [aria-current=true]');
        if (name) tab?.setAttribute('title', name);
      }),
  ],
  [
    'a click that is ignored during a poll',
    /^Dropped action: history-(older|run) /,
    'the buttons of a long list',
    () => {
      // History's second request for a page is its poll.
      const { send } = WebSocket.prototype;
      let pages = 0;
      WebSocket.prototype.send = function (frame) {
        const text = new TextDecoder().decode(frame as Uint8Array);
        if (text.includes('history.page')) pages++;
        send.call(this, frame);
      };
      addEventListener('hashchange', () => {
        pages = 0;
      });
      addEventListener('click', (event) => pages > 1 && event.stopPropagation(), true);
    },
  ],
];

/** Plants a defect after every load, because the walk reloads the page. */
async function plantDefect(page: Page, plant: () => void): Promise<void> {
  await page.addInitScript(`addEventListener('DOMContentLoaded', ${plant})`);
}

function reportOf(walk: Walk): Promise<string> {
  return walk.run().then(
    () => 'It found nothing.',
    (error: Error) => error.message,
  );
}

for (const [title, report, scene, plant] of LIVE_DEFECTS) {
  test(`the walk reports ${title}`, inFull, async ({ app: { page }, writers }) => {
    const driver = await Driver.attach(page, { reach: 'keys' });
    await plantDefect(page, plant);
    const live = { writers, scenes: scenesNamed(scene), skipsRest: true } as const;
    const plan = { ...QUICK_PLAN, live, command: 'again', prepareClusters: async () => ['dev'] };
    expect(await reportOf(new Walk(driver, plan))).toMatch(report);
  });
}

for (const [title, report, plant] of DEFECTS) {
  test(`the walk reports ${title}`, inFull, async ({ app: { page } }) => {
    await healthy(page);
    const limit = report.test('Never finishes loading') ? { settleTimeoutMs: 5_000 } : {};
    const driver = await Driver.attach(page, { reach: 'keys', ...limit });
    await plantDefect(page, plant);
    const plan = { seed: 2, repeatedViews: 0, actions: 0, isThorough: false, command: 'again' };
    const walk = new Walk(driver, { ...plan, prepareClusters: async () => ['dev'] });
    const message = await reportOf(walk);
    expect(message).toMatch(report);
    expect(message).toMatch(/seed 2 failed.*\n(?: {2}.+\n)+To repeat it: again$/);
  });
}
