// Messages about the sample application.
import { defineMessages } from '#base/message.ts';

export const sampleMessage = defineMessages('sample', {
  foreignMarker: {
    en: 'the key {key} is a copy or has been overwritten, so the sample application cannot identify its own keys',
    zh: '键 {key} 是副本或已被覆盖，示例应用无法判断哪些键属于它',
  },
  foreignMarkerHint: {
    en: 'Delete that key, and start the sample application again.',
    zh: '请删除该键，然后重新启动示例应用。',
  },
});
