/**
 * Declares what the sentences of a plan need and change. A step is joined from sentences, so its effects are theirs in
 * order. Declare what a command really does, including what its sentence does not mention. advice.ts lists the sentences
 * that have no effect.
 */

/** What a plan must save before it destroys it. */
export type Evidence = 'the log' | 'the data folder' | 'the history';

export type Fact =
  | Evidence
  | 'a quorum'
  /** With authentication, it exists only with a quorum. */
  | 'a login'
  | 'a running member'
  | 'the StatefulSet'
  /** It has a valid hash, and no volume has newer data that is intact. */
  | 'a verified snapshot'
  /** A failed restore has left it in the data folder. */
  | 'a rejected file'
  | 'an unfinished restore'
  /** The next start would repeat a forced start, a forced snapshot or a restore. */
  | 'a temporary setting'
  /** Bitnami's disasterRecovery replaces the data of a pod that starts without a quorum. */
  | 'an automatic restore';

export interface Effects {
  needs?: readonly Fact[];
  forbids?: readonly Fact[];
  saves?: readonly Evidence[];
  destroys?: readonly Evidence[];
  removes?: readonly Fact[];
  provides?: readonly Fact[];
  /** Names what the text deletes or removes that is no evidence, such as a setting. */
  discards?: string;
  /** The text does not name these effects, because they follow from the context. */
  isImplied?: true;
}

const STOP: Effects = { removes: ['a running member'] };
/** The sentences after it are about another member, which is stopped. */
const NEXT_MEMBER: Effects = { ...STOP, isImplied: true };
const STOP_POD: Effects = { ...STOP, destroys: ['the log'] };
const START: Effects = {
  forbids: ['a rejected file', 'an unfinished restore', 'an automatic restore'],
  provides: ['a running member'],
};
const SAVE_LOG: Effects = { saves: ['the log'] };
const COPY: Effects = { forbids: ['a running member'], saves: ['the data folder'] };
const ON_CLUSTER: Effects = { needs: ['a quorum', 'a login'] };
const REMOVE: Effects = { ...ON_CLUSTER, discards: 'a member' };
const PROMOTE: Effects = { needs: ['a quorum', 'a login', 'a running member'] };
const JOIN: Effects = { ...START, ...ON_CLUSTER };
/** A rolling restart waits for each member to serve. */
const ROLL: Effects = { ...START, needs: ['a quorum'] };
const BACK_UP: Effects = { needs: ['a login'], saves: ['the history'] };
const COMPACT: Effects = { ...ON_CLUSTER, destroys: ['the history'] };
const SALVAGE: Effects = { needs: ['the data folder'], provides: ['a verified snapshot'] };
const FORCE: Effects = {
  forbids: ['a running member'],
  destroys: ['the data folder'],
  provides: ['a quorum', 'a temporary setting'],
};
const UNFORCE: Effects = { removes: ['a temporary setting'], discards: 'a setting' };
const NEW_CLUSTER: Effects = { provides: ['a quorum', 'a running member'], isImplied: true };
const CLEAN_SETTINGS: Effects = { discards: 'a setting' };
const RESTORE: Effects = {
  needs: ['a verified snapshot'],
  forbids: ['a running member', 'a rejected file'],
  destroys: ['the data folder'],
  removes: ['an unfinished restore'],
  provides: ['a quorum'],
};

/** By the message's id. */
export const EFFECTS: Readonly<Record<string, Effects>> = {
  'deployment.etcd.start': START,
  'deployment.etcd.restart': START,
  'deployment.etcd.clear': COPY,
  'deployment.etcd.copy': COPY,
  'deployment.etcd.join': { ...ON_CLUSTER, ...CLEAN_SETTINGS },
  'deployment.etcd.force': FORCE,
  'deployment.etcd.unforce': UNFORCE,
  'deployment.etcd.restore': RESTORE,
  'deployment.etcd.addHash': SALVAGE,
  'deployment.etcd.clearRestore': { removes: ['a rejected file'] },
  'deployment.etcd.repeatRestore': RESTORE,
  'deployment.service.stop': STOP,
  'deployment.service.start': START,
  'deployment.service.restart': START,
  'deployment.pod.saveLog': SAVE_LOG,
  'deployment.kubeadm.stop': STOP_POD,
  'deployment.kubeadm.start': START,
  'deployment.kubeadm.join': ON_CLUSTER,
  'deployment.kubeadm.force': FORCE,
  'deployment.rke2.stop': STOP_POD,
  'deployment.rancher.clear': COPY,
  'deployment.rancher.copy': COPY,
  'deployment.rancher.join': ON_CLUSTER,
  'deployment.rancher.force': FORCE,
  // It completes the command that restores, which moves the data folder aside itself.
  'deployment.rancher.snapshot': {
    needs: ['a verified snapshot'],
    removes: ['a rejected file', 'an unfinished restore'],
  },
  'deployment.rancher.unforce': UNFORCE,
  'deployment.rancher.temporary': CLEAN_SETTINGS,
  'deployment.rancher.rejoinOthers': NEXT_MEMBER,
  'deployment.bitnami.saveLog': SAVE_LOG,
  'deployment.bitnami.stop': {
    ...STOP_POD,
    removes: ['a running member', 'the StatefulSet'],
    discards: 'the pods',
  },
  'deployment.bitnami.copy': COPY,
  'deployment.bitnami.clear': { ...COPY, destroys: ['the data folder'] },
  'deployment.bitnami.autoRestore': { removes: ['an automatic restore'] },
  'deployment.bitnami.start': { ...START, provides: ['a running member', 'the StatefulSet'] },
  'deployment.bitnami.join': ON_CLUSTER,
  'deployment.bitnami.force': {
    needs: ['a verified snapshot'],
    provides: ['a quorum', 'a running member', 'the StatefulSet', 'a temporary setting'],
  },
  'deployment.bitnami.unforce': { ...UNFORCE, needs: ['a running member', 'the StatefulSet'] },
  'deployment.bitnami.clearRestore': { removes: ['a rejected file'] },
  'deployment.bitnami.repeatRestore': { ...RESTORE, provides: ['a quorum', 'a temporary setting'] },

  'plan.copy-data': { ...COPY, saves: ['the log', 'the data folder'] },
  'plan.save-snapshots': BACK_UP,
  'plan.save-without-quorum': { saves: ['the history'] },
  'plan.save-history': BACK_UP,
  'plan.save-if-full': BACK_UP,
  'plan.save-sides': BACK_UP,
  'plan.save-database': { saves: ['the history'] },
  'plan.save-each-cluster': { saves: ['the history'] },
  'plan.save-folders': { saves: ['the data folder'] },
  'plan.save-survivors': STOP,
  'plan.set-aside': STOP,
  'plan.stop-member': STOP,
  'plan.replace-lost': STOP,
  'plan.choose-side': { needs: ['the history'], discards: 'a member' },
  'plan.choose-data': REMOVE,
  'plan.remove-member': REMOVE,
  'plan.remove-unstarted': REMOVE,
  'plan.add-member': ON_CLUSTER,
  'plan.add-node': { ...JOIN, isImplied: true },
  'plan.promote-member': PROMOTE,
  'plan.update-member': ON_CLUSTER,
  'plan.move-leader': ON_CLUSTER,
  'plan.disarm-corrupt': ON_CLUSTER,
  'plan.disarm-stale': ON_CLUSTER,
  'plan.disarm-nospace': ON_CLUSTER,
  'plan.defragment': ON_CLUSTER,
  'plan.defragment-now': ON_CLUSTER,
  'plan.defragment-learner': START,
  'plan.reclaim-skips-learner': START,
  'plan.recover-local': NEW_CLUSTER,
  'plan.drop-address': CLEAN_SETTINGS,
  'plan.raise-quota': ROLL,
  'plan.raise-quota-instead': ROLL,
  'plan.free-disk': { discards: 'an incomplete copy' },
  'plan.auto-compact': ROLL,
  'plan.auto-compact-local': ROLL,
  'plan.limit-history': ROLL,
  'plan.limit-history-local': ROLL,
  'plan.renew-authority': ROLL,
  'plan.advertise-url': ROLL,
  'plan.restart-stalled': START,
  'plan.start-added': START,
  'plan.start-node': START,
  'plan.start-member': START,
  'plan.start-others': START,
  'plan.find-missing': START,
  'plan.start-empty': JOIN,
  'plan.add-each': JOIN,
  'plan.add-again': ON_CLUSTER,
  'plan.remove-lost': REMOVE,
  'plan.rejoin-others': NEXT_MEMBER,
  'plan.reclaim': COMPACT,
  'plan.reclaim-full': COMPACT,
  'plan.reclaim-old': COMPACT,
  'plan.reclaim-now': COMPACT,
  'plan.reclaim-if-full': COMPACT,
  'plan.compact-all': COMPACT,
  'plan.compact-old': COMPACT,
  'plan.how-to-compact': COMPACT,
  'plan.make-space-first': { ...ON_CLUSTER, discards: 'large keys' },
  'plan.make-space-first-local': { ...ON_CLUSTER, discards: 'large keys' },
  'plan.make-space': { ...COMPACT, discards: 'large keys' },
  'plan.make-space-local': { ...COMPACT, discards: 'large keys' },
  'plan.save-backup': BACK_UP,
  'plan.upgrade-patch': ROLL,
  'plan.upgrade-rest': ROLL,
  'plan.upgrade-required': ROLL,
  'plan.upgrade-minor': ROLL,
  'plan.upgrade-supplied': ROLL,
  'plan.upgrade-supplied-patch': ROLL,
  'plan.return-version': ROLL,
  'plan.downgrade': ROLL,
  'plan.republish': ROLL,
  'plan.change-flags': ROLL,
  'plan.force-snapshot': { ...ROLL, provides: ['a temporary setting'] },
  'plan.end-force-snapshot': { ...ROLL, ...UNFORCE },
  'plan.clear-v2': { ...ON_CLUSTER, discards: 'the v2 keys' },
  'plan.if-v2-keys': { ...ROLL, provides: ['a temporary setting'] },
  'plan.end-v2': { ...ROLL, ...UNFORCE },
  'plan.remove-stale': REMOVE,
  'plan.replace-outdated': ON_CLUSTER,

  'startupStep.keepData': SAVE_LOG,
  'startupStep.keepUnknown': SAVE_LOG,
  'startupStep.saveLocal': { ...STOP, saves: ['the data folder'] },
  'startupStep.stopStray': { ...STOP, saves: ['the data folder'] },
  'startupStep.saveSides': { saves: ['the history'] },
  'startupStep.addLocal': { ...JOIN, isImplied: true },
  'startupStep.restoreLocal': NEW_CLUSTER,
  'startupStep.lastResortLocal': NEW_CLUSTER,
  'startupStep.start': START,
  'startupStep.startRestored': START,
  'startupStep.startIfExited': START,
  'startupStep.restart': START,
  'startupStep.restartForCa': START,
  'startupStep.backup': BACK_UP,
  'startupStep.remove': REMOVE,
  'startupStep.promote': PROMOTE,
  'startupStep.salvageDatabase': SALVAGE,
  'startupStep.salvageKeys': { needs: ['the data folder'] },
  'startupStep.fix.peers-unreachable': START,
  'startupStep.fix.quorum-missing': START,
  'startupStep.fix.restore-failed': { provides: ['a verified snapshot'] },
  // Whatever stops the member also starts it.
  'startupStep.fix.restart-loop': { ...START, isImplied: true },
  'startupStep.fix.reset-repeated': CLEAN_SETTINGS,
  'startupStep.fix.proxy-in-path': CLEAN_SETTINGS,
  'startupStep.fix.flag-unknown': CLEAN_SETTINGS,
  'startupStep.fix.flag-conflict': CLEAN_SETTINGS,
  'startupStep.fix.out-of-memory': CLEAN_SETTINGS,
  'startupStep.snapshotV2': { ...START, discards: 'the v2 keys' },
  // These let doctor check the quorum first, or concern another cluster.
  'startupStep.fix.join-refused': { discards: 'a member' },
  'startupStep.fix.member-duplicate': { discards: 'a member' },
  'startupStep.fix.cluster-id-mismatch': { discards: 'a member' },
  'startupReason.fix.learner-pending': { discards: 'a member' },
  'startupReason.fix.voters-unreachable': { discards: 'a member' },
  'startupReason.fix.discovery-registered': CLEAN_SETTINGS,
  'startupReason.fix.discovery-duplicate-name': CLEAN_SETTINGS,
  'startupReason.fix.discovery-full': CLEAN_SETTINGS,
  'startupReason.fix.stray-argument': CLEAN_SETTINGS,
  'startupReason.fix.snapshot-missing': { provides: ['a verified snapshot'] },
  'startupReason.fix.snapshot-hash': { provides: ['a verified snapshot'] },
};
