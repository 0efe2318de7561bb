import type { ContractClient } from '#api/client.ts';
import {
  type NotificationText,
  notificationPermission,
  notify,
  requestNotifications,
} from '#lib/notifications.ts';
import type { GapNotice, Notice, Notifier, Permission } from './notice-rules.svelte.ts';

export interface NoticePresenter {
  title(notice: Notice | GapNotice): string;
  body(notice: Notice | GapNotice): Promise<string>;
  showInWindow(text: NotificationText, onclick: () => void): void;
}

/** Shows desktop notifications through the Notification API, which needs the user's permission in a browser. */
export class DesktopNotifier implements Notifier {
  readonly #client: ContractClient;
  readonly #storageId: string;
  readonly #windowId = crypto.getRandomValues(new Uint8Array(8)).toHex();
  readonly #presenter: NoticePresenter;
  readonly #onclick: (notice: Notice | GapNotice) => void;

  constructor(
    client: ContractClient,
    storageId: string,
    presenter: NoticePresenter,
    onclick: (notice: Notice | GapNotice) => void,
  ) {
    this.#client = client;
    this.#storageId = storageId;
    this.#presenter = presenter;
    this.#onclick = onclick;
  }

  permission(): Permission {
    return notificationPermission();
  }

  request(): Promise<Permission> {
    return requestNotifications();
  }

  /**
   * Shows the notice in this window, because the system may silently refuse a notification, and on the desktop unless
   * another window has reported its events.
   */
  async show(notice: Notice | GapNotice): Promise<void> {
    const lastRevision = notice.revision;
    const { ruleId, firstRevision } =
      'isGap' in notice ? { ruleId: 'gap', firstRevision: lastRevision } : notice;
    const tag = `raftdeck-rule-${this.#storageId}-${ruleId}`;
    const body = await this.#presenter.body(notice);
    const text = { title: this.#presenter.title(notice), body, tag };
    const onclick = (): void => this.#onclick(notice);
    this.#presenter.showInWindow(text, onclick);
    if (this.permission() !== 'granted') return;
    const claim = { tag, windowId: this.#windowId, firstRevision, lastRevision };
    // Without a response, a duplicate is better than a missed notification.
    const response = await this.#client.call('app.claimNotice', claim).catch(() => null);
    if (response?.isGranted !== false) notify(text, onclick);
  }
}
