import { app, Menu } from 'electron';
import type { AppCommand } from '#contract/app/app.ts';
import { appMenu } from '../desktop/menus.ts';
import type { NativeMessages } from '../desktop/messages.ts';
import { openExternal } from './page-tools.ts';
import { openManual } from './window.ts';

const ETCD_DOCS = 'https://etcd.io/docs/';

export function installMenu(
  messages: NativeMessages,
  command: (command: AppCommand) => void,
): void {
  const template = appMenu({
    messages,
    command,
    isMac: process.platform === 'darwin',
    isPackaged: app.isPackaged,
    openManual: () => void openManual(() => messages),
    openDocs: () => openExternal(ETCD_DOCS),
  });
  Menu.setApplicationMenu(Menu.buildFromTemplate(template));
}
