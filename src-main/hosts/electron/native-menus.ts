import { app, dialog } from 'electron';
import { errorMessage } from '#base/errors.ts';
import type { AppCommand } from '#contract/app/app.ts';
import type { App } from '#services/app/app.ts';
import { trayMenu } from '../desktop/menus.ts';
import type { RecentClusters } from '../desktop/recent-clusters.ts';
import { updateAppIcon } from './app-icon.ts';
import type { MainWindow } from './main-window.ts';
import { installMenu } from './menu.ts';
import { createTray, setTrayMenu } from './tray.ts';
import { warnOfUntold } from './untold-clients.ts';

/** Keeps the native menus in sync with the language and the clusters. */
export function followMenus(
  raftdeck: App,
  window: MainWindow,
  recents: RecentClusters,
  iconPath: string,
): void {
  const { clusters, settings } = raftdeck;
  const command = (next: AppCommand) => {
    window.show();
    raftdeck.command(next);
  };
  const power = (work: Promise<unknown>) =>
    work.catch((error: unknown) => dialog.showErrorBox('Raftdeck', errorMessage(error)));
  // Electron removes the tray icon if this reference is garbage-collected.
  const tray = createTray(iconPath, window.show);
  app.on('quit', () => tray.destroy());
  const updateTray = () =>
    setTrayMenu(
      tray,
      trayMenu({
        messages: window.messages(),
        clusters: clusters.list(),
        show: window.show,
        showCluster: (clusterId) => command({ name: 'cluster', clusterId }),
        start: (id) => void power(clusters.start(id)),
        stop: (clusterId) => {
          // The renderer asks for confirmation, and explains what would be lost.
          const { guarded, throwAway } = clusters.get(clusterId).monitor.summary();
          if (settings.get().confirmStop || guarded || throwAway)
            command({ name: 'stopCluster', clusterId });
          else void power(clusters.stop(clusterId).then(warnOfUntold));
        },
        quit: () => app.quit(),
      }),
    );
  const updateIcon = () => {
    const list = clusters.list();
    const state = { messages: window.messages(), clusters: list, recents: recents.of(list) };
    updateAppIcon(state, command);
  };
  const updateClusters = () => {
    updateTray();
    updateIcon();
  };
  const updateAll = () => {
    installMenu(window.messages(), command);
    updateClusters();
  };
  clusters.follow(updateClusters);
  recents.onChange(updateIcon);
  // Windows clears the badge of a hidden window.
  app.on('browser-window-focus', updateIcon);
  settings.onChange(updateAll);
  updateAll();
}
