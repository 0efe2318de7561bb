import type { Messages, Translation } from '../../../lib/i18n/catalogue.ts';

/** Words of the ways to browse keys. `{name}` is filled in. */
const en = {
  kindLabel: 'How keys are listed',
  flat: 'List',
  tree: 'Tree',
  toggleKind: 'Switch between list and tree',
  separator: 'Folders end with',
  colKeys: 'Keys',
  searchHint:
    'A prefix, or a range: its first key and its end with two dots between, as in /a .. /m',
  sayOne: 'This one key alone, at revision {revision}',
  sayRange: {
    one: '1 key in the range {range}, at revision {revision}',
    other: '{n} keys in the range {range}, at revision {revision}',
  },
  noneInRange: 'No key in the range {range}',
  rowMenu: 'What can be done with this row',
  copyPrefix: 'Copy prefix',
  copyTypeScript: 'Copy as TypeScript',
  reading: 'Reading on',
  failed: 'Could not be read: {error}',
  retry: 'Try again',
  markFolder: 'Select {folder} with all that is below it',
  markFolders: 'At most {max} folders can be selected, with what is taken out of them.',
  markedSome: '{some}, {next}',
  leftOut: { one: '{n} left out', other: '{n} left out' },
  folders: { one: '{n} folder', other: '{n} folders' },
  keys: { one: '{n} key', other: '{n} keys' },
};

const zh: Translation<typeof en> = {
  kindLabel: '键的列出方式',
  flat: '列表',
  tree: '树',
  toggleKind: '在列表和树之间切换',
  separator: '文件夹分隔符',
  colKeys: '键数',
  searchHint: '前缀，或一个范围：起始键和终点，中间用两点隔开，例如 /a .. /m',
  sayOne: '仅此一个键，修订版本 {revision}',
  sayRange: '范围 {range} 内有 {n} 个键，修订版本 {revision}',
  noneInRange: '范围 {range} 内没有键',
  rowMenu: '可对此行执行的操作',
  copyPrefix: '复制前缀',
  copyTypeScript: '复制为 TypeScript',
  reading: '正在继续读取',
  failed: '无法读取：{error}',
  retry: '重试',
  markFolder: '选中 {folder} 及其下的所有键',
  markFolders: '最多选中 {max} 个文件夹，其中排除的项也计算在内。',
  markedSome: '{some}，{next}',
  leftOut: '排除 {n} 项',
  folders: '{n} 个文件夹',
  keys: '{n} 个键',
};

export const keysListMessages: Messages<typeof en> = { en, zh };
