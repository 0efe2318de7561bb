import { APP_CALLS, APP_STREAMS, type AppInfo } from '#contract/app/app.ts';
import { SHARED_WORKSPACE } from '#contract/app/shared.ts';
import type { ClustersService } from '../clusters/clusters.ts';
import type { FeatureHandlers } from '../session/feature-handlers.ts';
import { latest, queue, sizeOfSmall } from '../session/stream.ts';
import { about, readNotices } from './about.ts';
import type { AppLog } from './app-log.ts';
import type { Commands } from './commands.ts';
import { collectDiagnostics } from './diagnostics.ts';
import { findNewer } from './new-version.ts';
import { NoticeClaims } from './notice-claims.ts';
import type { SettingsService } from './settings.ts';

export interface AppServices {
  info: AppInfo;
  settings: SettingsService;
  clusters: ClustersService;
  commands: Commands;
  log: AppLog;
  showFolder: () => void;
  showWindow: () => void;
}

export function appHandlers(
  services: AppServices,
): FeatureHandlers<`${'app' | 'settings' | 'workspace'}.${string}`> {
  const { info, settings, clusters, commands } = services;
  const { workspace } = clusters.preferences;
  const notices = new NoticeClaims();
  return {
    declared: { ...APP_CALLS, ...APP_STREAMS },
    calls: {
      'app.info': () => info,
      'app.about': () => about(info.version),
      'app.notices': async () => ({ text: await readNotices() }),
      'app.newVersion': async () => {
        const releases = settings.get().tellNewVersion ? info.releases : null;
        return { found: releases === null ? null : await findNewer(releases, info.version) };
      },
      'app.showDataFolder': () => {
        services.showFolder();
        return {};
      },
      'app.showWindow': () => {
        services.showWindow();
        return {};
      },
      'app.viewBroke': (input) => {
        services.log.error('a view crashed', input);
        return {};
      },
      'app.diagnostics': () =>
        collectDiagnostics({
          info,
          log: services.log,
          settings: settings.get(),
          clusters: clusters.all(),
          nowMs: Date.now(),
        }),
      'app.claimNotice': (input) => ({ isGranted: notices.claim(input) }),
      'settings.set': (input) => settings.set(input),
      'workspace.set': async ({ clusterId, name, value, base, storageId }) => {
        if (storageId !== undefined) clusters.data.requireStorageId(clusterId, storageId);
        const id = clusterId === SHARED_WORKSPACE ? clusterId : clusters.connection(clusterId).id;
        await workspace.set(id, name, value, base);
        return {};
      },
    },
    streams: {
      'app.commands': queue(sizeOfSmall, (_, sink) => commands.follow(sink)),
      'settings.follow': latest((_, sink) => {
        sink.push(settings.get());
        return settings.onChange((next) => sink.push(next));
      }),
      'workspace.follow': latest((_, sink) => workspace.follow((entries) => sink.push(entries))),
    },
  };
}
