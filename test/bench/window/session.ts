/** One start of the app, and the actions that a user then takes. Its selectors must also fit released versions. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Locator } from '@playwright/test';
import type { EtcdConnection } from '#remote/connection.ts';
import { type Served, serve } from '../../e2e/hosts.ts';
import { KEYS_PER_FOLDER } from '../remote/data.ts';
import type { Expectation } from './probe.ts';
import type { Action } from './rows.ts';
import { keyOf, markOf, putSignals } from './store.ts';
import { type Profile, TimedPage } from './timed-page.ts';

const KEY_SAMPLES = 3;
const RETURN_SAMPLES = 2;
/** The time that the user spends on the Overview before the first click. */
const GLANCE_MS = 750;
/** Every list has at least this many rows on the screen. */
const SCREEN_ROWS = 15;

export type Recorder = (action: Action, elapsedMs: number) => void;

export interface Installation {
  /** The build's `bin/raftdeck`. */
  command: string;
  /** A data folder that has the connection. */
  dataDir: string;
  clusterId: string;
  profile?: Profile;
}

export interface Scene extends Installation {
  /** Reaches etcd without the link. */
  etcd: EtcdConnection;
  actions: readonly Action[];
  record: Recorder;
}

const byId = (testid: string): string => `[data-testid="${testid}"]`;
const namedRows = (testid: string): Expectation => ({
  selector: byId(testid),
  pattern: 'service-\\d{6}',
  count: SCREEN_ROWS,
});

/** What each view shows once it has its data. Storage is last, because it starts a scan. */
const VIEWS = {
  keys: namedRows('key-row'),
  'store-comparison': {
    selector: `${byId('stores-matrix')} [role="rowgroup"]`,
    pattern: '\\w',
    count: 5,
  },
  watch: { selector: byId('watch-all'), pattern: '\\w' },
  leases: namedRows('lease-row'),
  history: { selector: byId('history-entry'), pattern: 'service-\\d{6}' },
  storage: { selector: `${byId('storage-view')} dd`, pattern: '\\d\\s*[KMG]i?B' },
} satisfies Record<string, Expectation>;

type View = keyof typeof VIEWS;
const RETURNS = ['keys', 'watch', 'leases', 'history', 'storage'] as const;

/** Opens Keys and quits, so that the next start is that of a returning user. Returns the browser's profile. */
export function useOnce(installation: Installation): Promise<Profile> {
  return withApp(installation, async (timed, start) => {
    await timed.page.goto(await start());
    await timed.page.getByTestId('nav-keys').click();
    await timed.waitFor([VIEWS.keys]);
    return timed.page.context().storageState();
  });
}

export function runSession(scene: Scene): Promise<void> {
  return withApp(scene, (timed, start) => new Session(scene, timed).run(start));
}

/** `start` starts the app, and returns its address. */
async function withApp<T>(
  { command, dataDir, profile }: Installation,
  use: (timed: TimedPage, start: () => Promise<string>) => Promise<T>,
): Promise<T> {
  const timed = await TimedPage.open(profile);
  let served: Served | undefined;
  const stop = (): void => void served?.stop();
  process.once('exit', stop);
  try {
    return await use(timed, async () => {
      served = await serve(dataDir, command);
      return served.url;
    });
  } finally {
    process.off('exit', stop);
    await timed.close();
    await served?.stop();
  }
}

class Session {
  readonly #scene: Scene;
  readonly #timed: TimedPage;
  /** What each view that has been visited shows on a return. */
  readonly #visited = new Map<View, Expectation[]>();
  /** The number of the list's first key. */
  #topKey = 0;

  constructor(scene: Scene, timed: TimedPage) {
    this.#scene = scene;
    this.#timed = timed;
  }

  async run(start: () => Promise<string>): Promise<void> {
    this.#scene.record('start', await this.#timed.timeStart(start, [VIEWS.keys]));
    if (!this.#wants('visit', 'return', 'key', 'edit', 'prefix')) return;
    await this.#reloadOverview();
    if (this.#wants('key', 'edit', 'prefix')) await this.#visit('keys');
    if (this.#wants('prefix')) await this.#typePrefixes();
    if (this.#wants('key-', 'edit', 'return-keys')) await this.#openKeys();
    for (const view of Object.keys(VIEWS) as View[]) {
      if (view !== 'keys' && this.#wants(view)) await this.#visit(view);
    }
    if (this.#wants('return')) await this.#returnToViews();
  }

  #wants(...parts: string[]): boolean {
    return this.#scene.actions.some((action) => parts.some((part) => action.includes(part)));
  }

  #control(testid: string): Locator {
    return this.#timed.page.getByTestId(testid).filter({ visible: true });
  }

  /** Loads the page again, so that no other view has been visited. */
  async #reloadOverview(): Promise<void> {
    const { page } = this.#timed;
    const address = new URL(`#/c/${this.#scene.clusterId}/overview`, page.url());
    await page.goto('about:blank');
    await page.goto(address.href);
    await this.#timed.waitFor([{ selector: 'main dd', pattern: '\\d' }]);
    await sleep(GLANCE_MS);
  }

  #show(view: View, result: readonly Expectation[]): Promise<number> {
    return this.#timed.time(this.#timed.click(this.#control(`nav-${view}`)), result);
  }

  async #visit(view: View): Promise<void> {
    this.#scene.record(`visit-${view}`, await this.#show(view, [VIEWS[view]]));
    this.#visited.set(view, [VIEWS[view]]);
    if (view === 'watch' && this.#wants('return-watch')) await this.#fillWatch();
  }

  async #fillWatch(): Promise<void> {
    await this.#control('watch-all').click();
    await this.#control('watch-waiting').waitFor();
    await putSignals(this.#scene.etcd);
    const events = [namedRows('watch-event')];
    await this.#timed.waitFor(events);
    this.#visited.set('watch', events);
  }

  /** Each keystroke replaces the prefix's last digit, so that all rows and values are new. */
  async #typePrefixes(): Promise<void> {
    const timed = this.#timed;
    await this.#control('keys-search').fill('/services/team-000');
    await timed.waitFor([rowsWithValues(0)]);
    for (let folder = 1; folder <= KEY_SAMPLES; folder++) {
      this.#topKey = folder * KEYS_PER_FOLDER;
      await timed.page.keyboard.press('Shift+ArrowLeft');
      const result = [rowsWithValues(this.#topKey)];
      this.#scene.record('prefix', await timed.time(timed.press(String(folder)), result));
    }
  }

  /** No key is opened twice. */
  async #openKeys(): Promise<void> {
    const timed = this.#timed;
    const { record } = this.#scene;
    let key = this.#topKey;
    const click = (hovers = false): Promise<number> => {
      const name = this.#control('key-row').locator(`[title="${keyOf(key)}"]`);
      return timed.time(timed.click(name, hovers), openKey(key));
    };
    record('key-first', await click());
    const samples = this.#wants('key-click', 'key-hover', 'key-arrow', 'edit') ? KEY_SAMPLES : 0;
    for (let i = 0; i < samples; i++) {
      // A click skips the cursor's next row, which has been read ahead.
      key += 2;
      record('key-click', await click());
      key += 2;
      record('key-hover', await click(true));
      key += 1;
      record('key-arrow', await timed.time(timed.press('ArrowDown'), openKey(key)));
      if (!this.#wants('edit')) continue;
      const editor = { ...editorOf('draft-input', key), hasFocus: true };
      record('edit', await timed.time(timed.click(this.#control('key-edit')), [editor]));
      await this.#control('draft-stop').click();
    }
    this.#visited.set('keys', [VIEWS.keys, ...openKey(key)]);
  }

  async #returnToViews(): Promise<void> {
    const views = RETURNS.filter((view) => this.#wants(`return-${view}`));
    for (let i = 0; i < RETURN_SAMPLES; i++) {
      if (views.length === 1) await this.#control('nav-overview').click();
      for (const view of views) {
        this.#scene.record(`return-${view}`, await this.#show(view, this.#visited.get(view) ?? []));
      }
    }
  }
}

/** The first rows from a key on, each with its own value. */
function rowsWithValues(topKey: number): Expectation {
  const rows = Array.from({ length: SCREEN_ROWS }, (_, i) => topKey + i);
  const patterns = rows.map((i) => `${keyOf(i).split('/').at(-1)}.*${markOf(i)}`);
  return { ...VIEWS.keys, pattern: patterns.join('|') };
}

function editorOf(testid: string, key: number): Expectation {
  return { selector: byId(testid), shadowsOf: byId('key-pane'), pattern: markOf(key) };
}

function openKey(key: number): Expectation[] {
  return [{ selector: byId('key-name'), pattern: keyOf(key) }, editorOf('key-value', key)];
}
