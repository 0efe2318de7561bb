/** What each deployment needs for a step on a member's host. The plans of a diagnosis and of a log both use this table. */
import type { Message } from '#base/message.ts';
import type { DeploymentId } from '#contract/diagnosis/deployments.ts';
import { deploymentMessage as text } from '#messages/deployments.ts';

/** Sentences that follow a step's own. The list is empty if the step needs no explanation. */
type Sentences = readonly Message[];

/** A lasting change of all members' settings, a lasting change of one member's, or one that is undone again. */
type Change = 'cluster' | 'member' | 'temporary';

export interface Deployment {
  /** The project's name. It is null for plain flags, whose label is translated. */
  name: string | null;
  /** The documentation or the source on which the steps are based. */
  source: string;
  /** A member with an empty folder adds itself, and so does one that was removed while it ran. */
  managesMembers: boolean;
  stop: Sentences;
  /** Starts a stopped member. */
  start: Sentences;
  /** Protects the data from what the deployment does if a member starts without a quorum. */
  precaution?: Message;
  /** Where etcd's settings are stored. */
  settings: Sentences;
  /** Replace `settings` for a change that must survive the deployment's upgrades, or that must not. */
  settingsFor?: Partial<Record<Change, Sentences>>;
  /** Changes etcd's version. It is absent if the operator installs etcd. */
  changeVersion?: Message;
  /** Replaces `changeVersion` for an older version. */
  lowerVersion?: Message;
  /** Renews a member's certificates without a restart. */
  renewCertificates?: Message;
  /** Restarts a member after its settings have changed. */
  restart: Sentences;
  /** Takes the data of a stopped member out of use. */
  clear: Sentences;
  /** Configures a member without data to join its cluster. */
  join: Sentences;
  /** Stops all members, and saves their data. */
  stopAll: Sentences;
  /** Makes a cluster of one member's data. */
  force: Sentences;
  /** Removes the temporary settings of `force`, and leaves the member running. */
  unforce: Sentences;
  /** Restores a backup on the only member, and leaves it running with no temporary setting. */
  restore: Sentences;
  /** Deals with what a failed restore has left, repeats it, and finishes it once the member has started. */
  failedRestore: { clear: Sentences; repeat: Sentences; finish: Sentences };
}

/** Returns the entry of a deployment in which the operator writes etcd's own configuration. */
function configured(
  own: Pick<Deployment, 'name' | 'source' | 'stop' | 'start' | 'settings' | 'restart'> &
    Partial<Deployment>,
  join: Sentences = [text('etcd.join'), ...own.settings],
  force: Sentences = [text('etcd.force'), ...own.settings],
): Deployment {
  return {
    ...own,
    managesMembers: false,
    clear: [text('etcd.clear')],
    join,
    stopAll: [...own.stop, text('etcd.copy')],
    force: [...force, text('etcd.start'), ...own.start],
    unforce: [text('etcd.unforce'), ...own.settings, ...own.restart],
    restore: [text('etcd.restore'), text('etcd.start'), ...own.start],
    failedRestore: {
      clear: [text('etcd.clearRestore')],
      repeat: [text('etcd.repeatRestore')],
      finish: [],
    },
  };
}

/** RKE2 embeds the code with which k3s manages etcd. */
function rancher(
  own: Pick<Deployment, 'name' | 'source' | 'stop'>,
  program: string,
  unit: string,
  upgradeGuide: string,
): Deployment {
  const start = [text('service.start', { unit })];
  const reset = (flags: string) => text('rancher.force', { program, flags });
  const clear = [text('rancher.clear', { program })];
  const join = [text('rancher.join')];
  const restore = [
    reset('--cluster-reset --cluster-reset-restore-path=FILE'),
    text('rancher.snapshot'),
  ];
  const unforce = [text('rancher.unforce'), ...start];
  return {
    ...own,
    managesMembers: true,
    start,
    settings: [text('rancher.settings', { program })],
    settingsFor: { temporary: [text('rancher.temporary', { program })] },
    changeVersion: text('rancher.version', { name: own.name ?? program, url: upgradeGuide }),
    restart: [text('service.restart', { unit })],
    clear,
    join,
    stopAll: [...own.stop, text('rancher.copy', { program })],
    force: [reset('--cluster-reset')],
    unforce,
    restore: [...restore, ...unforce],
    failedRestore: {
      // The next restore moves the partial folder aside itself.
      clear: [text('rancher.oldData', { program })],
      repeat: [text('rancher.stopOthers'), ...restore, text('rancher.unforce')],
      finish: [text('rancher.rejoinOthers'), ...clear, ...join, ...start],
    },
  };
}

export const DEPLOYMENTS: Readonly<Record<DeploymentId, Deployment>> = {
  flags: configured({
    name: null,
    source: 'https://etcd.io/docs/latest/op-guide/runtime-configuration',
    stop: [text('etcd.stop')],
    start: [],
    settings: [],
    restart: [text('etcd.restart')],
  }),
  systemd: configured({
    name: 'systemd',
    source: 'https://github.com/etcd-io/etcd/blob/main/contrib/systemd/etcd.service',
    stop: [text('service.stop', { unit: 'etcd' })],
    start: [text('service.start', { unit: 'etcd' })],
    settings: [text('systemd.settings')],
    restart: [text('service.restart', { unit: 'etcd' })],
  }),
  // kubeadm changes the membership only when a node joins or is reset.
  kubeadm: configured(
    {
      name: 'kubeadm',
      source: 'https://kubernetes.io/docs/tasks/configure-pod-container/static-pod',
      stop: [text('pod.saveLog'), text('kubeadm.stop')],
      start: [text('kubeadm.start')],
      settings: [text('kubeadm.settings')],
      settingsFor: {
        cluster: [text('kubeadm.settings'), text('kubeadm.lasting')],
        member: [text('kubeadm.settings'), text('kubeadm.patch')],
        temporary: [text('kubeadm.settings'), text('kubeadm.temporary')],
      },
      changeVersion: text('kubeadm.version', {
        url: 'https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-upgrade',
      }),
      lowerVersion: text('kubeadm.older'),
      renewCertificates: text('kubeadm.renew'),
      restart: [],
    },
    [text('kubeadm.join')],
    [text('kubeadm.force'), text('kubeadm.temporary')],
  ),
  k3s: rancher(
    {
      name: 'k3s',
      source: 'https://docs.k3s.io/cli/etcd-snapshot',
      stop: [text('service.stop', { unit: 'k3s' })],
    },
    'k3s',
    'k3s',
    'https://docs.k3s.io/upgrades/manual',
  ),
  rke2: rancher(
    {
      name: 'RKE2',
      source: 'https://docs.rke2.io/datastore/backup_restore',
      stop: [text('pod.saveLog'), text('rke2.stop')],
    },
    'rke2',
    'rke2-server',
    'https://docs.rke2.io/upgrades/manual',
  ),
  bitnami: {
    name: 'Bitnami',
    source: 'https://github.com/bitnami/charts/tree/main/bitnami/etcd',
    managesMembers: true,
    stop: [text('bitnami.saveLog'), text('bitnami.stop')],
    start: [text('bitnami.start')],
    precaution: text('bitnami.autoRestore'),
    settings: [text('bitnami.settings')],
    settingsFor: { temporary: [text('bitnami.temporary')] },
    changeVersion: text('bitnami.version', {
      url: 'https://github.com/bitnami/containers/issues/83267',
    }),
    restart: [],
    clear: [text('bitnami.clear')],
    join: [text('bitnami.join')],
    stopAll: [text('bitnami.saveLog'), text('bitnami.stop'), text('bitnami.copy')],
    force: [text('bitnami.force')],
    unforce: [text('bitnami.unforce')],
    restore: [text('bitnami.force'), text('bitnami.unforce')],
    failedRestore: {
      clear: [text('bitnami.clearRestore')],
      repeat: [text('bitnami.repeatRestore')],
      finish: [text('bitnami.unforce')],
    },
  },
};

const BITNAMI_IMAGE =
  /\/bitnami\/(?:scripts\/)?etcd\/|\*\* Starting etcd setup|^etcd [\d:.]+ +[A-Z]+ +==> /;
/** A member's address, or a message that the start script prints only with the chart's ETCD_ON_K8S. */
const BITNAMI_CHART = /-headless\.[\w-]+\.svc\b|==> .*[Hh]eadless (?:service|svc) domain/;

/** A deployment is certain if each of its patterns matches a line. */
const SIGNS: readonly [DeploymentId, ...RegExp[]][] = [
  ['k3s', /\/rancher\/k3s\/server\/|Starting k3s v|\bk3s\.service\b|^(?:\S*\/)?k3s[ -]server\b/],
  ['rke2', /\/rancher\/rke2\/server\/|Starting rke2 v|\brke2-server\.service\b/],
  // The image also runs in Docker, where the members have no addresses of a Kubernetes service.
  ['bitnami', BITNAMI_IMAGE, BITNAMI_CHART],
  // A unit that uses kubeadm's certificates names the program by its path.
  ['kubeadm', /(?:^|\[\\?")etcd(?: |\\?",).*--cert-file=\/etc\/kubernetes\/pki\/etcd\/server\.crt/],
  ['systemd', /(?:^|\s)etcd\.service:/],
];

/**
 * Returns the deployment that lines of a log, paths or command lines show; null if they show none, or several.
 * `program` is the name in a journal's prefix, which identifies k3s and RKE2.
 */
export function detectDeployment(
  lines: readonly string[],
  program?: string | null,
): DeploymentId | null {
  const [found, other] = SIGNS.filter(
    ([id, ...patterns]) =>
      id === program || patterns.every((pattern) => lines.some((line) => pattern.test(line))),
  );
  return found !== undefined && other === undefined ? found[0] : null;
}

/** The image alone does not prove the chart, whose steps would be wrong in Docker. */
export function usesBitnamiImage(lines: readonly string[]): boolean {
  return lines.some((line) => BITNAMI_IMAGE.test(line));
}

/** Returns where to make a change of etcd's settings. */
export function whereToSet({ settings, settingsFor }: Deployment, change: Change): Sentences {
  return settingsFor?.[change] ?? settings;
}

/** Like `whereToSet`, for a step that already has the user restart the member. It adds how the deployment does that. */
export function howToApply(deployment: Deployment, change: Change): Sentences {
  const restart = deployment === DEPLOYMENTS.flags ? [] : deployment.restart;
  return [...whereToSet(deployment, change), ...restart];
}

/** The steps for plain flags fit any etcd whose configuration the operator writes, so they are the default. */
export function deploymentOf(id: DeploymentId | null | undefined): Deployment {
  return DEPLOYMENTS[id ?? 'flags'];
}
