import type { Catalogue, Messages, Translation } from '#lib/i18n/catalogue.ts';

const en = {
  copies: 'Snapshot',
  snapshotRunning: '{got} of {total} from {node}',
  snapshotAsking: 'Requesting a snapshot',
  snapshotDone: '{file}: {size} from {node}; the checksum matches.',
  snapshotSum: 'SHA-256',
  snapshotUnreadable:
    'The database of {node} is damaged, so this snapshot cannot be restored. Open it to recover the readable keys.',
  snapshotStale: '{node} could not confirm a quorum, so this snapshot may lack recent writes.',
  snapshotDamaged:
    'The snapshot was not saved: its checksum does not match, so the download is corrupt. Try again.',
  snapshotFailed: 'The snapshot was not saved: {error}',
} as const satisfies Catalogue;

const zh: Translation<typeof en> = {
  copies: '快照',
  snapshotRunning: '{got} / {total}，来自 {node}',
  snapshotAsking: '正在请求快照',
  snapshotDone: '{file}：{size}，来自 {node}；校验和正确。',
  snapshotSum: 'SHA-256',
  snapshotUnreadable:
    '{node} 的数据库已损坏，此快照无法用于恢复集群。请打开快照以找回仍可读取的键。',
  snapshotStale: '{node} 无法确认法定人数，此快照可能缺少最近的写入。',
  snapshotDamaged: '快照未保存：校验和不匹配，下载的内容已损坏。请重试。',
  snapshotFailed: '快照未保存：{error}',
};

export const snapshotRunMessages: Messages<typeof en> = { en, zh };
