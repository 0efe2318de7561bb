import type { Catalogue, Messages, Translation } from '#lib/i18n/catalogue.ts';

const en = {
  label: 'Open keys',
  previewHint: 'Preview. Double-click to keep it open.',
  unsaved: 'unsaved',
  conflict: 'conflict',
  deleted: 'deleted',
  close: 'Close tab',
  closeOthers: 'Close other tabs',
  keep: 'Keep tab open',
  next: 'Next tab',
  previous: 'Previous tab',
  menu: 'Switch, compare or close tabs',
  compareWith: 'Compare with {key}',
  compareHint: 'To compare two keys, keep this tab and open the other key.',
  comparison: 'Difference between the saved values',
  swap: 'Swap sides',
  closeComparison: 'Close comparison',
  missing: 'does not exist',
  bothMissing: 'Neither key exists.',
  outdated: 'may be outdated',
} as const satisfies Catalogue;

const zh: Translation<typeof en> = {
  label: '打开的键',
  previewHint: '预览。双击可保持打开。',
  unsaved: '未保存',
  conflict: '冲突',
  deleted: '已删除',
  close: '关闭标签页',
  closeOthers: '关闭其他标签页',
  keep: '保持标签页打开',
  next: '下一个标签页',
  previous: '上一个标签页',
  menu: '切换、比较或关闭标签页',
  compareWith: '与 {key} 比较',
  compareHint: '要比较两个键，请保持此标签页打开，再打开另一个键。',
  comparison: '已保存的值之间的差异',
  swap: '交换两侧',
  closeComparison: '关闭比较',
  missing: '不存在',
  bothMissing: '两个键都不存在。',
  outdated: '可能已过时',
};

export const keyTabsMessages: Messages<typeof en> = { en, zh };
