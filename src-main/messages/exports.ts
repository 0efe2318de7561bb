// Messages about exported files.
import { defineMessages } from '#base/message.ts';

export const exportsMessage = defineMessages('exports', {
  compacted: {
    en: 'the cluster compacted its history during the export, so the remaining keys cannot be read at the same revision',
    zh: '集群在导出期间压缩了历史，因此无法在同一修订版本读取其余的键',
  },
  compactedHint: {
    en: 'Export again, or export fewer keys at a time. For a large cluster, save a snapshot instead.',
    zh: '请重新导出，或每次导出较少的键。对于大型集群，请改为保存快照。',
  },
  decodedNotImportable: {
    en: 'the file is a decoded export, which does not hold the stored bytes; export the keys again as JSON Lines',
    zh: '该文件是解码后的导出，不包含存储的原始字节；请以 JSON Lines 格式重新导出这些键',
  },
});
