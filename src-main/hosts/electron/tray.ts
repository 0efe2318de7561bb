import { Menu, nativeImage, Tray } from 'electron';
import type { MenuItem } from '../desktop/menus.ts';

const ICON_PIXELS = 18;
/** The scale factors of common screens. */
const SCALES = [1, 2, 3];

export function createTray(iconPath: string, show: () => void): Tray {
  const icon = nativeImage.createFromPath(iconPath);
  const small = nativeImage.createEmpty();
  for (const scaleFactor of SCALES) {
    const pixels = ICON_PIXELS * scaleFactor;
    const buffer = icon.resize({ width: pixels, height: pixels }).toPNG();
    small.addRepresentation({ scaleFactor, buffer });
  }
  const tray = new Tray(small);
  tray.setToolTip('Raftdeck');
  // On macOS a click opens the menu.
  if (process.platform !== 'darwin') tray.on('click', show);
  return tray;
}

export function setTrayMenu(tray: Tray, template: MenuItem[]): void {
  if (!tray.isDestroyed()) tray.setContextMenu(Menu.buildFromTemplate(template));
}
