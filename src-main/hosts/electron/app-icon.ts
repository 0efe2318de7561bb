import { app, BrowserWindow, Menu, nativeImage } from 'electron';
import type { AppCommand } from '../../contract/app/app.ts';
import type { ClusterSummary } from '../../contract/clusters/summary.ts';
import { alarmDot, alarmedClusters } from '../desktop/badge.ts';
import type { NativeMessages } from '../desktop/messages.ts';
import { dockMenu, jumpList } from '../desktop/recent-clusters.ts';

const DOT_PIXELS = 16;

export interface IconState {
  words: NativeMessages;
  clusters: readonly ClusterSummary[];
  /** The newest first. */
  recents: readonly ClusterSummary[];
}

/** The app's icon outside of its window: its badge, and what a right click on it offers. */
export function updateAppIcon(state: IconState, command: (command: AppCommand) => void): void {
  const alarmed = alarmedClusters(state.clusters);
  if (process.platform === 'win32') {
    markTaskbar(alarmed > 0, state.words);
    updateJumpList(state);
    return;
  }
  app.setBadgeCount(alarmed);
  const template = dockMenu({
    ...state,
    showCluster: (clusterId) => command({ name: 'cluster', clusterId }),
    addCluster: () => command({ name: 'addCluster' }),
  });
  app.dock?.setMenu(Menu.buildFromTemplate(template));
}

function markTaskbar(isAlarmed: boolean, words: NativeMessages): void {
  const size = { width: DOT_PIXELS, height: DOT_PIXELS };
  const dot = isAlarmed ? nativeImage.createFromBitmap(alarmDot(DOT_PIXELS), size) : null;
  for (const window of BrowserWindow.getAllWindows()) {
    window.setOverlayIcon(dot, isAlarmed ? words.alarms : '');
  }
}

let lastJumps = '';

function updateJumpList({ words, recents }: IconState): void {
  // Windows starts the app without this, and so with another data folder.
  if (process.env.RAFTDECK_DATA_DIR !== undefined) return;
  const removed = app.getJumpListSettings().removedItems.flatMap(({ args }) => args ?? []);
  const args = app.isPackaged ? [] : [app.getAppPath()];
  const jumps = jumpList({ words, recents, program: process.execPath, args, removed });
  if (JSON.stringify(jumps) === lastJumps) return;
  lastJumps = JSON.stringify(jumps);
  app.setJumpList(jumps.length === 0 ? null : jumps);
}
