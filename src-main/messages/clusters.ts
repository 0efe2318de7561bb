// Messages about clusters, connections and their health.
import { defineMessages } from '../base/message.ts';

export const clustersMessage = defineMessages('clusters', {});
