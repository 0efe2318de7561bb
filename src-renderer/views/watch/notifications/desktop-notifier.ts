import { notificationPermission, notify, requestNotifications } from '#lib/notifications.ts';
import type { Notice, Notifier, Permission } from './notice-rules.svelte.ts';

export interface NoticeMessages {
  title(notice: Notice): string;
  body(notice: Notice): string;
}

/** Shows desktop notifications through the Notification API, which needs the user's permission in a browser. */
export class DesktopNotifier implements Notifier {
  readonly #messages: NoticeMessages;
  readonly #onclick: (notice: Notice) => void;

  constructor(messages: NoticeMessages, onclick: (notice: Notice) => void) {
    this.#messages = messages;
    this.#onclick = onclick;
  }

  permission(): Permission {
    return notificationPermission();
  }

  request(): Promise<Permission> {
    return requestNotifications();
  }

  show(notice: Notice): void {
    const text = { title: this.#messages.title(notice), body: this.#messages.body(notice) };
    notify({ ...text, tag: `raftdeck-rule-${notice.ruleId}` }, () => this.#onclick(notice));
  }
}
