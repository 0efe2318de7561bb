// Messages about leases, members, Raft, storage, users and experiments.
import { defineMessages } from '../base/message.ts';

export const featuresMessage = defineMessages('features', {});
