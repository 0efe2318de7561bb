import type { Templates } from '../base/message.ts';
import { clustersMessage } from './clusters.ts';
import { databaseMessage } from './database.ts';
import { experimentsMessage } from './experiments.ts';
import { featuresMessage } from './features.ts';
import { keysMessage } from './keys.ts';
import { kubernetesCodecMessage } from './kubernetes-codec.ts';
import { remoteMessage } from './remote.ts';
import { rendererMessage } from './renderer.ts';
import { storageMessage } from './storage.ts';
import { supervisorMessage } from './supervisor.ts';
import { tunnelMessage } from './tunnels.ts';

/** Every message that the main process can report, by id. */
export const TEMPLATES: Readonly<Record<string, Templates>> = {
  ...clustersMessage.templates,
  ...databaseMessage.templates,
  ...experimentsMessage.templates,
  ...featuresMessage.templates,
  ...keysMessage.templates,
  ...kubernetesCodecMessage.templates,
  ...remoteMessage.templates,
  ...rendererMessage.templates,
  ...storageMessage.templates,
  ...supervisorMessage.templates,
  ...tunnelMessage.templates,
};
