// Messages about nodes that store their data in PostgreSQL.
import { defineMessages } from '../base/message.ts';

export const databaseMessage = defineMessages('database', {});
