import { type BrowserWindow, clipboard, Menu, shell } from 'electron';
import { contextMenu } from '../desktop/context-menu.ts';
import type { NativeMessages } from '../desktop/messages.ts';
import { nextZoom, type ZoomStep, zoomStepOf } from '../desktop/zoom.ts';
import { externalUrl } from '../security/window-policy.ts';

const isMac = process.platform === 'darwin';

export function openExternal(url: string): void {
  const allowed = externalUrl(url);
  if (allowed !== null) void shell.openExternal(allowed);
}

/** Adds the context menu and the zoom shortcuts, which a browser provides but an Electron window lacks. */
export function addPageTools(window: BrowserWindow, messages: () => NativeMessages): void {
  const { webContents } = window;
  webContents.on('context-menu', (_event, target) => {
    const items = contextMenu({
      messages: messages(),
      isMac,
      target,
      openLink: openExternal,
      copyText: (text) => void clipboard.writeText(text),
      replace: (word) => webContents.replaceMisspelling(word),
      learn: (word) => webContents.session.addWordToSpellCheckerDictionary(word),
      lookUp: () => webContents.showDefinitionForSelection(),
    });
    if (items.length === 0) return;
    const { x, y, frame, menuSourceType: sourceType } = target;
    const place = { window, x, y, sourceType };
    Menu.buildFromTemplate(items).popup(frame === null ? place : { ...place, frame });
  });
  const zoom = (step: ZoomStep) => {
    webContents.zoomLevel = nextZoom(webContents.zoomLevel, step);
  };
  webContents.on('zoom-changed', (_event, direction) => zoom(direction));
  webContents.on('before-input-event', (event, input) => {
    const step = zoomStepOf(input, isMac);
    if (step === null) return;
    event.preventDefault();
    zoom(step);
  });
}
