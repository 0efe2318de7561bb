// Messages about the etcd client and its tunnels.
import { defineMessages } from '../base/message.ts';

export const remoteMessage = defineMessages('remote', {});
