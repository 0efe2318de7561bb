import { EventEmitter } from 'node:events';
import type { IpcMainEvent, WebContents } from 'electron';
import type { Message } from './messages.ts';
import { type Members, strict } from './strict.ts';

/** Accepts listeners for any event, because every IPC channel is an event name. */
export const ipcMain = strict('ipcMain', new EventEmitter());

export function receive(sender: WebContents, { channel, args }: Message): void {
  const event = { sender, senderFrame: sender.mainFrame } satisfies Members<IpcMainEvent>;
  ipcMain.emit(channel, strict('event', event), ...args);
}
