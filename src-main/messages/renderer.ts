// Errors that the renderer's client raises itself, before a request reaches the main process.
import { defineMessages } from '#base/message.ts';

export const rendererMessage = defineMessages('renderer', {
  connectionLost: { en: 'the connection to Raftdeck is lost', zh: '与 Raftdeck 的连接已断开' },
  notConnected: { en: 'not connected to Raftdeck', zh: '未连接到 Raftdeck' },
  cancelled: { en: 'the call was cancelled', zh: '调用已取消' },
  endedEarly: { en: 'the stream ended early', zh: '数据流提前结束' },
  tooManyCalls: { en: '{max} calls are already in progress', zh: '已有 {max} 个调用正在进行' },
  tooManyStreams: { en: '{max} streams are already open', zh: '已有 {max} 个流处于打开状态' },
  notConfirmed: {
    en: 'the action was not confirmed, so nothing was changed',
    zh: '操作未经确认，未做任何更改',
  },
});
