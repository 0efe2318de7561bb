import { fillTemplate, type MessageRef, type Templates } from '#base/message.ts';
import { clientHostMessage } from './client-host.ts';
import { clientsMessage } from './clients.ts';
import { clustersMessage } from './clusters.ts';
import { compareMessage } from './compare.ts';
import { connectionStringMessage } from './connection-string.ts';
import { databaseMessage } from './database.ts';
import { deploymentMessage } from './deployments.ts';
import { diagnosisMessage } from './diagnosis.ts';
import { editsMessage } from './edits.ts';
import { experimentsMessage } from './experiments.ts';
import { exportsMessage } from './exports.ts';
import { failuresMessage } from './failures.ts';
import { featuresMessage } from './features.ts';
import { historyMessage } from './history.ts';
import { importsMessage } from './imports.ts';
import { keysMessage } from './keys.ts';
import { kubernetesMessage } from './kubernetes.ts';
import { kubernetesCodecMessage } from './kubernetes-codec.ts';
import { planMessage } from './plan.ts';
import { remoteMessage } from './remote.ts';
import { rendererMessage } from './renderer.ts';
import { sampleMessage } from './sample.ts';
import { setupMessage } from './setup.ts';
import { shardingMessage } from './sharding.ts';
import { snapshotsMessage } from './snapshots.ts';
import { startupMessage } from './startup.ts';
import { startupReason } from './startup-reasons.ts';
import { startupStep } from './startup-steps.ts';
import { storageMessage } from './storage.ts';
import { driverMessage } from './store-drivers.ts';
import { storesMessage } from './stores.ts';
import { supervisorMessage } from './supervisor.ts';
import { tunnelMessage } from './tunnels.ts';
import { upgradeMessage } from './upgrade.ts';
import { usersMessage } from './users.ts';
import { valuesMessage } from './values.ts';

/** Every message that the main process can report, by id. */
export const TEMPLATES: Readonly<Record<string, Templates>> = {
  ...clientHostMessage.templates,
  ...clientsMessage.templates,
  ...clustersMessage.templates,
  ...connectionStringMessage.templates,
  ...databaseMessage.templates,
  ...deploymentMessage.templates,
  ...diagnosisMessage.templates,
  ...compareMessage.templates,
  ...historyMessage.templates,
  ...driverMessage.templates,
  ...editsMessage.templates,
  ...experimentsMessage.templates,
  ...exportsMessage.templates,
  ...failuresMessage.templates,
  ...featuresMessage.templates,
  ...importsMessage.templates,
  ...keysMessage.templates,
  ...kubernetesCodecMessage.templates,
  ...planMessage.templates,
  ...remoteMessage.templates,
  ...kubernetesMessage.templates,
  ...rendererMessage.templates,
  ...sampleMessage.templates,
  ...setupMessage.templates,
  ...startupMessage.templates,
  ...startupReason.templates,
  ...startupStep.templates,
  ...storageMessage.templates,
  ...storesMessage.templates,
  ...shardingMessage.templates,
  ...snapshotsMessage.templates,
  ...supervisorMessage.templates,
  ...tunnelMessage.templates,
  ...upgradeMessage.templates,
  ...usersMessage.templates,
  ...valuesMessage.templates,
};

/** Returns the Chinese text of a message, or undefined if its id is unknown. `plain` converts parameters without an id. */
export function inChinese(
  { id, params = {} }: MessageRef,
  plain: (value: string, name: string) => string = (value) => value,
): string | undefined {
  const template = TEMPLATES[id]?.zh;
  if (template === undefined) return undefined;
  return fillTemplate(template, (name) => {
    const value = params[name] ?? '';
    return typeof value === 'string' ? plain(value, name) : (inChinese(value, plain) ?? value.id);
  });
}
