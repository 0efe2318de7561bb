import { renameSync } from 'node:fs';
import { join } from 'node:path';
import type { DownloadItem, Session } from 'electron';
import type { DevTools } from './chromium.ts';
import { ask, emitting } from './events.ts';
import { toApp } from './schemes.ts';
import type { Members } from './strict.ts';

/** docs/api/session.md, "Event: 'will-download'": `event.preventDefault()` cancels. No save dialog is shown. */
export async function followDownloads(
  browser: DevTools,
  session: Session,
  folder: string,
): Promise<void> {
  const items = new Map<string, DownloadItem>();
  browser.on('Browser.downloadWillBegin', ({ guid, url, suggestedFilename }) => {
    let path = join(folder, guid);
    const item = emitting('item', ['done', 'updated'], {
      getURL: () => toApp(url),
      getFilename: () => suggestedFilename,
      getSavePath: () => path,
      setSavePath: (wanted) => {
        path = wanted;
      },
      setSaveDialogOptions() {},
    } satisfies Members<DownloadItem>) as unknown as DownloadItem;
    if (ask(session, 'will-download', {}, item)) items.set(guid, item);
    else void browser.send('Browser.cancelDownload', { guid });
  });
  browser.on('Browser.downloadProgress', ({ guid, state }) => {
    if (state === 'inProgress') return;
    // docs/api/download-item.md, "Event: 'done'"
    const item = items.get(guid);
    if (state === 'completed' && item) renameSync(join(folder, guid), item.getSavePath());
    item?.emit('done', {}, state === 'completed' ? 'completed' : 'cancelled');
    items.delete(guid);
  });
  await browser.send('Browser.setDownloadBehavior', {
    behavior: 'allowAndName',
    downloadPath: folder,
    eventsEnabled: true,
  });
}
