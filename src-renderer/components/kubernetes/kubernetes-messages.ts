import type { Translation } from '#lib/i18n/catalogue.ts';

const en = {
  bypass: 'Writing to etcd bypasses the Kubernetes API server.',
  mayBypass: 'Changes below {prefix} bypass the Kubernetes API server.',
  bypassText: 'No validation, admission or finalizers run. Use kubectl if you can.',

  open: 'Export as manifests…',
  openOne: 'Export manifest…',
  noneSelected: 'The selected keys are new, so they have no earlier version to export.',
  tooMany:
    'Too many keys are selected. Select fewer, or export a namespace from the Kubernetes view.',
  title: 'Export as manifests',
  intro: 'Saves YAML for kubectl, so that the API server validates and creates the objects.',
  reading: { one: 'Exporting: {n} object', other: 'Exporting: {n} objects' },
  result: {
    one: '{n} object as of revision {revision}',
    other: '{n} objects as of revision {revision}',
  },
  resultBefore: {
    one: '{n} object as of revision {revision}, before the deletion',
    other: '{n} objects as of revision {revision}, before the deletion',
  },
  notes: 'What was changed or skipped',
  preview: 'Preview',
  previewCut: '# The preview ends here. The file has all objects.',
  previewSecret: '# This Secret is in the file, but not in the preview.',
  secrets: 'Include Secrets in clear text',
  secretsInBrowser:
    'The browser sets the permissions of the file. Delete the file after the recovery.',
  generated: 'Include generated and finished objects',
  deleted: 'Include deleted objects',
  definitions: 'Add definitions and namespaces',
  keepAssigned: 'Keep assigned IPs, ports and nodes',
  deadline: 'The next compactions destroy this history.',
  deadlineText:
    'By default, Kubernetes keeps it for only 5 to 10 minutes after a change. A snapshot preserves it.',
  saveSnapshot: 'Save snapshot',
  decrypt: 'Decrypt and include Secrets…',
  includeSecrets: 'Include Secrets',
  contents: 'Include all of {names}',
  anyContents: 'Include the contents',
  openContents: 'Export with contents…',
  terminating:
    'This version is marked for deletion, so Kubernetes would delete it again, with any contents. Export it instead.',
  skipsTerminating: {
    one: '1 object is skipped, because that version is marked for deletion. Export it as a manifest instead.',
    other:
      '{n} objects are skipped, because those versions are marked for deletion. Export them as manifests instead.',
  },
  writesTerminating: {
    one: '1 object is marked for deletion, so Kubernetes will delete it again, with any contents.',
    other:
      '{n} objects are marked for deletion, so Kubernetes will delete them again, with any contents.',
  },
  maybeTerminating: {
    one: '1 encrypted object may be marked for deletion, and Kubernetes would then delete it again. Exporting it as a manifest is safer.',
    other:
      '{n} encrypted objects may be marked for deletion, and Kubernetes would then delete them again. Exporting them as manifests is safer.',
  },
  incomplete: 'Incomplete',
  earlier: 'Use revision {revision}, from before the deletion',
  more: 'The file has {n} more.',
  save: 'Save YAML',
  copy: 'Copy',
  close: 'Close',
  steps: 'Recovery steps',
  step: '{n}. {text}:',
  lastStep: '{n}. {text}.',
} as const;

const zh: Translation<typeof en> = {
  bypass: '直接写入 etcd 会绕过 Kubernetes API 服务器。',
  mayBypass: '对 {prefix} 下的更改会绕过 Kubernetes API 服务器。',
  bypassText: '不会执行校验、准入控制和终结器。请尽量使用 kubectl。',

  open: '导出为清单…',
  openOne: '导出清单…',
  noneSelected: '所选的键是新建的，没有可导出的早期版本。',
  tooMany: '所选的键过多。请减少选择，或在 Kubernetes 视图中导出整个命名空间。',
  title: '导出为清单',
  intro: '保存供 kubectl 使用的 YAML，由 API 服务器校验并创建对象。',
  reading: '正在导出：{n} 个对象',
  result: '修订版本 {revision} 时的 {n} 个对象',
  resultBefore: '删除之前（修订版本 {revision}）的 {n} 个对象',
  notes: '已更改或跳过的内容',
  preview: '预览',
  previewCut: '# 预览到此结束，文件中包含全部对象。',
  previewSecret: '# 此 Secret 会写入文件，但不在预览中显示。',
  secrets: '以明文包含 Secret',
  secretsInBrowser: '文件权限由浏览器决定。恢复完成后请删除该文件。',
  generated: '包含自动生成及已结束的对象',
  deleted: '包含已删除的对象',
  definitions: '添加定义和命名空间',
  keepAssigned: '保留已分配的 IP、端口和节点',
  deadline: '接下来的压缩会销毁这段历史。',
  deadlineText: '默认情况下，Kubernetes 只在更改后保留 5 到 10 分钟。快照可以将其保存下来。',
  saveSnapshot: '保存快照',
  decrypt: '解密并包含 Secret…',
  includeSecrets: '包含 Secret',
  contents: '包含 {names} 的全部内容',
  anyContents: '包含其内容',
  openContents: '连同内容导出…',
  terminating: '此版本已被标记为删除，Kubernetes 会再次删除它及其内容。请改用导出。',
  skipsTerminating: '已跳过 {n} 个对象，因为相应版本已被标记为删除。请改为导出清单。',
  writesTerminating: '{n} 个对象已被标记为删除，Kubernetes 会再次删除它们及其内容。',
  maybeTerminating:
    '{n} 个加密对象可能已被标记为删除，若是如此，Kubernetes 会再次删除它们。导出为清单更安全。',
  incomplete: '不完整',
  earlier: '使用删除之前的修订版本 {revision}',
  more: '文件中还有 {n} 个。',
  save: '保存 YAML',
  copy: '复制',
  close: '关闭',
  steps: '恢复步骤',
  step: '{n}. {text}：',
  lastStep: '{n}. {text}。',
};

export const kubernetesMessages = { en, zh };
