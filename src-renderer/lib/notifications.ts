export type Permission = NotificationPermission | 'unsupported';

export function notificationPermission(): Permission {
  return 'Notification' in globalThis ? Notification.permission : 'unsupported';
}

/** Requests permission from the browser. The desktop app needs none. */
export async function requestNotifications(): Promise<Permission> {
  return 'Notification' in globalThis ? Notification.requestPermission() : 'unsupported';
}

export interface NotificationText {
  title: string;
  body: string;
  /** A notification replaces the previous notification with the same tag. */
  tag: string;
}

/** Shows a system notification. A click focuses the window and then calls `onclick`. */
export function notify({ title, body, tag }: NotificationText, onclick: () => void): void {
  const notification = new Notification(title, { body, tag });
  notification.onclick = () => {
    window.focus();
    notification.close();
    onclick();
  };
}
