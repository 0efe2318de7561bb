// Checks that another client's write changes only its data, and that background work drops no action.
import type { Driver } from './driver.ts';
import { CHANGES, type Change, keyOf } from './live-values.ts';
import { NO_VIEW, type User } from './user.ts';
import { listChanges, readUserState } from './user-state.ts';
import type { Writer } from './writer.ts';

/** A view may not follow a write at all, so the walk waits only this long for the page to hear of it. */
const NOTICE_MS = 5_000;
/** A view that follows the cluster by polling sends a request within this time. */
const POLL_MS = 3_000;
/** The shell's own polls belong to no view. */
const SHELL_POLL = /^keys\.count/;

export class LiveChecks {
  /** The number of writes after which the page was compared. */
  comparisons = 0;
  /** The buttons that were clicked while background work was running. */
  readonly racedButtons: string[] = [];
  readonly #driver: Driver;
  readonly #user: User;

  constructor(driver: Driver, user: User) {
    this.#driver = driver;
    this.#user = user;
  }

  /** Rewrites whatever is open, once for each change, and fails if the user's state differs afterwards. */
  async rewrite(writer: Writer, changes: readonly Change[] = CHANGES): Promise<void> {
    const { page } = this.#driver;
    await this.#driver.linger();
    const before = await page.evaluate(readUserState);
    if (before.isTransient) return;
    for (const change of changes) {
      if (!(await this.#write(writer, change))) return;
      await this.#driver.linger();
      const changed = listChanges(before, await page.evaluate(readUserState));
      if (changed.length > 0) throw new Error(`Disturbed by a write: ${changed.join('; ')}`);
      this.comparisons++;
    }
  }

  /** Writes while the user acts. The checks of every step apply, such as that for a lost focus. */
  async writeDuring(writer: Writer, act: () => Promise<void>): Promise<void> {
    await Promise.all([this.#put(writer, 'fields at the top and the bottom'), act()]);
  }

  /** Leaves the open key, if there is one, and returns to it after another client has made its value short. */
  async shrinkWhileHidden(writer: Writer, elsewhere: string = NO_VIEW): Promise<void> {
    const { hash } = new URL(this.#driver.page.url());
    const key = new URLSearchParams(hash.split('?')[1]).get('key');
    if (key === null || !hash.includes('/keys?')) return;
    await this.#user.dismiss();
    await this.#user.goTo(elsewhere);
    await this.#driver.step('another client shortens the value', () => writer.shrink(key));
    await this.#user.goTo(hash);
  }

  /** Types a text into the focused field while writes arrive, and fails unless the field has all of it. */
  async typeDuringWrites(writer: Writer, text: string): Promise<void> {
    const { page } = this.#driver;
    const middle = Math.floor(text.length / 2);
    await this.#driver.step(`type ${text.slice(0, middle)}`, () =>
      page.keyboard.type(text.slice(0, middle)),
    );
    await this.#write(writer, 'one field');
    await this.#driver.step(`type ${text.slice(middle)} during a write`, () =>
      Promise.all([
        this.#put(writer, 'one field'),
        page.keyboard.type(text.slice(middle), { delay: 60 }),
      ]),
    );
    const typed = await page.evaluate(() => {
      const focused = document.activeElement?.shadowRoot?.activeElement ?? document.activeElement;
      return (focused as HTMLInputElement).value ?? focused?.textContent;
    });
    if (!typed.includes(text)) {
      throw new Error(`Disturbed by a write: typed "${text}", and got "${typed.slice(0, 60)}"`);
    }
  }

  /**
   * Tries each button of a view that only reads. It must send its request while a poll is waiting for its response too,
   * and its error must survive the next poll.
   */
  async raceButtons(writer: Writer, route: string): Promise<void> {
    const { gateway } = this.#driver;
    await this.#reopen(route, true);
    const polls = await this.#holdPolls(writer, async () => {});
    if (polls.length === 0) return;
    const buttons = (await this.#user.listControls('main')).filter(({ kind }) => kind === 'button');
    for (const name of new Set(buttons.map((button) => button.name))) {
      await this.#reopen(route);
      const [request] = (await this.#readsOf(name)).filter((one) => !polls.includes(one));
      if (request === undefined) continue;
      // The request may have been a late one of the view, or one whose result is cached.
      await this.#reopen(route, true);
      if (!(await this.#readsOf(name)).includes(request)) continue;

      await this.#reopen(route, true);
      await this.#holdPolls(writer, () => this.#user.click(name));
      if (!gateway.calls.some(({ shape }) => shape === request)) {
        throw new Error(`Dropped action: ${name} did not send ${request} during a poll`);
      }
      await this.#reopen(route, true);
      await gateway.failing(request, () => this.#user.click(name));
      await this.rewrite(writer, ['one field', 'one field']);
      this.racedButtons.push(name);
    }
  }

  /** A reload makes the view forget what it has read, and a position in which it does not poll. */
  async #reopen(route: string, reloads = false): Promise<void> {
    await this.#user.dismiss();
    await this.#user.goTo(NO_VIEW);
    if (reloads) await this.#driver.reload();
    await this.#user.goTo(route);
    await this.#driver.linger();
  }

  /** Returns the requests that a button sends in an idle view, or none if it writes or leaves the view. */
  async #readsOf(name: string): Promise<string[]> {
    const { gateway, page } = this.#driver;
    const url = page.url();
    gateway.calls.length = 0;
    await this.#user.click(name);
    const writes = gateway.calls.some(({ effect }) => effect === 'write' || effect === 'destroy');
    if (writes || page.url() !== url) return [];
    return gateway.calls.filter(({ effect }) => effect === 'read').map(({ shape }) => shape);
  }

  /** Causes the view to poll, and withholds the responses during `act`. Returns the polls. */
  async #holdPolls(writer: Writer, act: () => Promise<void>): Promise<string[]> {
    const { gateway } = this.#driver;
    const held = gateway.holdReads();
    gateway.forgetRevisions();
    const written = await this.#put(writer, 'one field');
    await waitUntil(() => gateway.newestRevision() >= (written?.revision ?? 0), NOTICE_MS);
    await waitUntil(() => held.shapes.some((shape) => !SHELL_POLL.test(shape)), POLL_MS);
    held.stopCollecting();
    gateway.calls.length = 0;
    await act();
    await this.#driver.step('release the polls', async () => held.release());
    return held.shapes.filter((shape) => !SHELL_POLL.test(shape));
  }

  /** Writes the keys that the route names, or else a key that the other views list. */
  async #put(
    writer: Writer,
    change: Change,
  ): Promise<{ revision: number; isOpen: boolean } | null> {
    const [path = '', query] = new URL(this.#driver.page.url()).hash.split('?');
    const params = new URLSearchParams(query);
    const names = ['key', 'compare'].flatMap((name) => params.get(name) ?? []);
    let revision: number | null = null;
    for (const name of names.length > 0 ? names : [keyOf('resource'), keyOf('json')]) {
      revision = (await writer.rewrite(name, change)) ?? revision;
    }
    return revision === null
      ? null
      : { revision, isOpen: path.endsWith('/keys') && names.length > 0 };
  }

  /** Writes, and waits until the page has received the write. Returns false if nothing was written. */
  async #write(writer: Writer, change: Change): Promise<boolean> {
    const { gateway } = this.#driver;
    let isWritten = false;
    await this.#driver.step(`another client writes ${change}`, async () => {
      gateway.forgetRevisions();
      const written = await this.#put(writer, change);
      if (written === null) return;
      isWritten = true;
      const source = written.isOpen ? 'keys.get' : undefined;
      await waitUntil(() => gateway.newestRevision(source) >= written.revision, NOTICE_MS);
    });
    return isWritten;
  }
}

/** Gives up silently after `limitMs`. */
async function waitUntil(isDone: () => boolean, limitMs: number): Promise<void> {
  const deadlineMs = performance.now() + limitMs;
  while (!isDone() && performance.now() < deadlineMs) {
    await new Promise((resolve) => setTimeout(resolve, 15));
  }
}
