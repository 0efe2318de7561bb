// Messages about local node processes and data folders.
import { defineMessages } from '../base/message.ts';

export const supervisorMessage = defineMessages('supervisor', {});
