/** The rules for the objects that Kubernetes' own controllers certainly re-create. Any other object is exported. */
import { type JsonObject, toJson } from '../kubernetes-codec/json.ts';
import { isFinished, labelsOf, objectAt, objectsAt, typeOf } from './clean-object.ts';

type Rule = (object: JsonObject, controller: JsonObject) => boolean;

/** The controller manager puts this ConfigMap in every namespace. */
export const ROOT_CA = 'kube-root-ca.crt';

const always: Rule = () => true;
const isCurrentRevision: Rule = (revision, controller) =>
  hasTemplateOf(objectAt(revision, 'data'), controller);
const isManagedBy = (slice: JsonObject, manager: string): boolean =>
  labelsOf(slice)['endpointslice.kubernetes.io/managed-by'] === manager;

/** By the type of the controller, and then of the object. A CronJob does not repeat a Job, so it has no rule. */
const RULES: Readonly<Record<string, Record<string, Rule>>> = {
  'apps/Deployment': {
    // A paused Deployment creates no ReplicaSet, and no Deployment re-creates those of its older templates.
    'apps/ReplicaSet': (set, deployment) =>
      objectAt(deployment, 'spec').paused !== true && hasTemplateOf(set, deployment),
  },
  'apps/ReplicaSet': { '/Pod': always },
  '/ReplicationController': { '/Pod': always },
  'apps/StatefulSet': { '/Pod': always, 'apps/ControllerRevision': isCurrentRevision },
  'apps/DaemonSet': { '/Pod': always, 'apps/ControllerRevision': isCurrentRevision },
  'batch/Job': { '/Pod': (pod, job) => !isFinished(pod) && !isFinished(job) },
  '/Service': {
    'discovery.k8s.io/EndpointSlice': (slice, service) =>
      hasSelector(service) && isManagedBy(slice, 'endpointslice-controller.k8s.io'),
  },
  '/Endpoints': {
    'discovery.k8s.io/EndpointSlice': (slice) =>
      isManagedBy(slice, 'endpointslicemirroring-controller.k8s.io'),
  },
  '/Pod': {
    'resource.k8s.io/ResourceClaim': (claim) =>
      'resource.kubernetes.io/pod-claim-name' in objectAt(claim, 'metadata', 'annotations'),
  },
};

export function isRecreatedBy(object: JsonObject, controller: JsonObject): boolean {
  return RULES[typeOf(controller)]?.[typeOf(object)]?.(object, controller) ?? false;
}

export function hasKnownController(object: JsonObject): boolean {
  return objectsAt(objectAt(object, 'metadata'), 'ownerReferences').some(
    (owner) => owner.controller === true && RULES[typeOf(owner)]?.[typeOf(object)] !== undefined,
  );
}

/** Returns whether an object expires, or is generated without an owner. */
export function isGenerated(object: JsonObject): boolean {
  const metadata = objectAt(object, 'metadata');
  switch (typeOf(object)) {
    case '/Event':
    case 'events.k8s.io/Event':
    case 'coordination.k8s.io/LeaseCandidate':
      return true;
    case 'coordination.k8s.io/Lease':
      return Boolean(objectAt(object, 'spec').renewTime);
    case 'networking.k8s.io/IPAddress':
      return labelsOf(object)['ipaddress.kubernetes.io/managed-by'] === 'ipallocator.k8s.io';
    case '/ConfigMap':
      return metadata.name === ROOT_CA;
    case '/Pod':
      return 'kubernetes.io/config.mirror' in objectAt(metadata, 'annotations');
    default:
      return false;
  }
}

/** A controller creates this account in a new namespace, usually before a recovery can. */
export function isDefaultAccount(object: JsonObject): boolean {
  return typeOf(object) === '/ServiceAccount' && objectAt(object, 'metadata').name === 'default';
}

export function hasOnlyName(object: JsonObject): boolean {
  const metadata = objectAt(object, 'metadata');
  return (
    Object.keys(object).every((name) => ['apiVersion', 'kind', 'metadata'].includes(name)) &&
    !['labels', 'annotations', 'finalizers', 'ownerReferences'].some((name) => name in metadata)
  );
}

/** The user maintains the endpoints of any other Service. */
export function hasSelector(service: JsonObject): boolean {
  const spec = objectAt(service, 'spec');
  return spec.type !== 'ExternalName' && Object.keys(objectAt(spec, 'selector')).length > 0;
}

function hasTemplateOf(object: JsonObject, controller: JsonObject): boolean {
  const [own, wanted] = [object, controller].map((one) => {
    const template = objectAt(one, 'spec', 'template');
    const { 'pod-template-hash': _, ...labels } = labelsOf(template);
    return [labels, objectAt(template, 'metadata', 'annotations'), template.spec ?? null];
  });
  return toJson(own ?? null) === toJson(wanted ?? null);
}
