// Messages about keys, imports and bulk operations.
import { defineMessages } from '../base/message.ts';

export const keysMessage = defineMessages('keys', {});
