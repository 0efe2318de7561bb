import type { Messages, Translation } from '../../../lib/i18n/catalogue.ts';

/** Messages for the key list and the tree. */
const en = {
  kindLabel: 'List layout',
  flat: 'List',
  tree: 'Tree',
  toggleKind: 'Switch between list and tree',
  separator: 'Separator',
  colKeys: 'Keys',
  searchHint: 'Enter a prefix, or a range such as /a .. /m (the end is excluded)',
  statusOne: 'Exact key only, at revision {revision}',
  statusRange: {
    one: '1 key in the range {range}, at revision {revision}',
    other: '{n} keys in the range {range}, at revision {revision}',
  },
  noneInRange: 'No keys in the range {range}',
  rowMenu: 'Row actions',
  copyPrefix: 'Copy prefix',
  copyTypeScript: 'Copy as TypeScript',
  reading: 'Loading',
  failed: 'Cannot load: {error}',
  retry: 'Try again',
  markFolder: 'Select {folder} and all keys under it',
  markFolders: 'You can select at most {max} folders, including exclusions.',
  markedSome: '{some}, {next}',
  leftOut: { one: '{n} excluded', other: '{n} excluded' },
  folders: { one: '{n} folder', other: '{n} folders' },
  keys: { one: '{n} key', other: '{n} keys' },
};

const zh: Translation<typeof en> = {
  kindLabel: '列表布局',
  flat: '列表',
  tree: '树',
  toggleKind: '在列表和树之间切换',
  separator: '分隔符',
  colKeys: '键数',
  searchHint: '输入前缀，或形如 /a .. /m 的范围（不含终点）',
  statusOne: '仅此一个键，修订版本 {revision}',
  statusRange: '范围 {range} 内有 {n} 个键，修订版本 {revision}',
  noneInRange: '范围 {range} 内没有键',
  rowMenu: '行操作',
  copyPrefix: '复制前缀',
  copyTypeScript: '复制为 TypeScript',
  reading: '正在加载',
  failed: '无法加载：{error}',
  retry: '重试',
  markFolder: '选中 {folder} 及其下的所有键',
  markFolders: '最多选中 {max} 个文件夹，其中排除的项也计算在内。',
  markedSome: '{some}，{next}',
  leftOut: '排除 {n} 项',
  folders: '{n} 个文件夹',
  keys: '{n} 个键',
};

export const keysListMessages: Messages<typeof en> = { en, zh };
