// Errors that the renderer's client raises itself, before a request reaches the main process.
import { defineMessages } from '#base/message.ts';

export const rendererMessage = defineMessages('renderer', {
  connectionLost: { en: 'the connection to Raftdeck is lost', zh: '与 Raftdeck 的连接已断开' },
  notConnected: { en: 'not connected to Raftdeck', zh: '未连接到 Raftdeck' },
  requestTooLarge: {
    en: 'the request exceeds {mib} MiB; select fewer keys',
    zh: '请求超过了 {mib} MiB，请选中较少的键',
  },
  cancelled: { en: 'the call was cancelled', zh: '调用已取消' },
  leaseHasNewKeys: {
    en: 'More keys were attached after the preview. Review them and revoke again.',
    zh: '预览之后又绑定了新的键。请核对后再次撤销。',
  },
  endedEarly: { en: 'the stream ended early', zh: '数据流提前结束' },
  tooManyCalls: { en: '{max} calls are already in progress', zh: '已有 {max} 个调用正在进行' },
  tooManyStreams: { en: '{max} streams are already open', zh: '已有 {max} 个流处于打开状态' },
  applied: { en: 'the change was applied', zh: '更改已生效' },
  maybeApplied: {
    en: 'the change may have been applied, so check the current state before you retry',
    zh: '更改可能已生效，重试前请先检查当前状态',
  },
  keyDeleted: { en: 'the key has been deleted in the meantime', zh: '该键已被删除' },
  keysChanged: {
    en: 'another client has changed some of the keys; review the changes in Keys',
    zh: '部分键已被其他客户端修改；请在“键”中检查这些更改',
  },
  overLimit: {
    en: 'the changes are too large for one transaction; review them in Keys',
    zh: '更改过大，无法放入一个事务；请在“键”中检查这些更改',
  },
  versionGone: { en: 'that version no longer exists', zh: '该版本已不存在' },
  notConfirmed: {
    en: 'the action was not confirmed, so nothing was changed',
    zh: '操作未经确认，未做任何更改',
  },
});
