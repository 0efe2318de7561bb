import type { Menu, Tray } from 'electron';

/** Desktop state that users see but Electron's API does not expose, recorded for tests. */
export const shown = {
  badge: 0,
  popup: null as Menu | null,
  trays: new Map<Tray, Menu | null>(),
};
