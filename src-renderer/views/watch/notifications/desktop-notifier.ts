import type { ContractClient } from '#api/client.ts';
import { toHex } from '#lib/bytes.ts';
import { notificationPermission, notify, requestNotifications } from '#lib/notifications.ts';
import type { Notice, Notifier, Permission } from './notice-rules.svelte.ts';

export interface NoticeMessages {
  title(notice: Notice): string;
  body(notice: Notice): Promise<string>;
}

/** Shows desktop notifications through the Notification API, which needs the user's permission in a browser. */
export class DesktopNotifier implements Notifier {
  readonly #client: ContractClient;
  readonly #storageId: string;
  readonly #windowId = toHex(crypto.getRandomValues(new Uint8Array(8)));
  readonly #messages: NoticeMessages;
  readonly #onclick: (notice: Notice) => void;

  constructor(
    client: ContractClient,
    storageId: string,
    messages: NoticeMessages,
    onclick: (notice: Notice) => void,
  ) {
    this.#client = client;
    this.#storageId = storageId;
    this.#messages = messages;
    this.#onclick = onclick;
  }

  permission(): Permission {
    return notificationPermission();
  }

  request(): Promise<Permission> {
    return requestNotifications();
  }

  /** Shows the notification, unless another window has reported its events. */
  async show(notice: Notice): Promise<void> {
    const { ruleId, firstRevision, revision: lastRevision } = notice;
    const tag = `raftdeck-rule-${this.#storageId}-${ruleId}`;
    const claim = { tag, windowId: this.#windowId, firstRevision, lastRevision };
    // Without a response, a duplicate is better than a missed notification.
    const response = await this.#client.call('app.claimNotice', claim).catch(() => null);
    if (response?.isGranted === false) return;
    const body = await this.#messages.body(notice);
    notify({ title: this.#messages.title(notice), body, tag }, () => this.#onclick(notice));
  }
}
