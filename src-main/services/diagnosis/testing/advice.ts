/**
 * Lists the sentences of a plan that change none of the facts in effects.ts. They examine, explain, introduce the next
 * sentence, or repair something outside etcd's data and membership.
 */

const KEYS_BY_CATALOGUE = {
  deployment: `
    etcd.stop systemd.settings kubeadm.settings rancher.oldData rancher.stopOthers rancher.settings bitnami.settings
    kubeadm.lasting kubeadm.patch kubeadm.temporary kubeadm.version kubeadm.older kubeadm.renew rancher.version bitnami.temporary
    bitnami.version`,
  plan: `
    verify examine-again confirm-working reach-all choose-cluster copy-cluster-writes keep-apart suspect-split
    rule-out-split move-clients stop-clients copy-side-writes copy-foreign-writes add-later reconnect-sides
    restore-backup add-voter add-server await-promotion restore-peer-url check-peer-url examine-log await-added
    find-majority force-new-cluster force-survivor end-last-resort restore-release end-restore restore-single
    restore-if-single join-empty remove-force-flag was-forced end-forced-start resume-node read-log heal-faults
    stop-restarts check-route find-wait check-database reconnect end-download await-defragmentation find-stall
    renew-certificate renew-client replace-certificate free-descriptors check-compaction find-growth add-metrics
    growth-is-history if-growth-is-history
    find-delay relieve-disk relieve-cpu measure-network find-pauses limit-reads cancel-watches read-events
    revoke-leases upgrade-with-auth check-upgrade check-download resolve-unknown repair-first prepare-removal
    remove-through feature-gates compare-flags check-v2 if-v2 verify-upgrade stop-writer find-last-writer stop-last-writer
    download-too-slow supplying-release read-metrics check-hosts check-forced check-listener check-peer-dates
    check-process check-variables unset-variables snapshot-v2 check-v2-again check-quota needs-disk
    needs-disk-unknown if-disk-free cancel-downgrade`,
  startupStep: `
    onlyFirst onlyEarlier raiseQuota verify findFailure findWait findKill findSignal find.no-leader find.other-log
    find.slow findQuorum findQuorumLocal skipToLastResort skipLastResort repeatRestore confirmSingle findMembers
    salvageCopy fix.disk-full fix.disk-read-only fix.disk-error fix.slow-disk fix.filesystem-unsupported
    fix.data-dir-unusable fix.clock-skew fix.overloaded fix.permission-denied fix.data-locked fix.too-many-files
    fix.database-damaged fix.database-missing fix.wal-damaged fix.raft-state-invalid fix.membership-damaged
    fix.default-member-id fix.corruption-alarm fix.data-lost fix.data-inconsistent fix.quota-exceeded
    fix.member-removed fix.initial-cluster fix.member-list-mismatch fix.member-id-missing fix.join-failed
    fix.member-id-mismatch fix.discovery-unusable fix.peer-url-wrong fix.peer-link-poor fix.snapshot-unsent
    fix.peer-removed fix.learner-not-ready fix.start-timed-out fix.client-unauthenticated fix.client-forbidden
    fix.client-request-large fix.peer-unknown fix.too-many-learners fix.port-in-use fix.address-unavailable
    fix.address-changed fix.name-unresolved fix.certificate-file fix.certificate-expired fix.certificate-untrusted
    fix.certificate-name fix.certificate-usage fix.certificate-not-allowed fix.certificate-rejected fix.tls-mismatch
    fix.tls-parameters fix.version-change fix.flag-invalid fix.unsupported-platform fix.launch-failed
    fix.image-unavailable fix.stopped-by-signal fix.program-bug fix.credentials-rejected fix.server-mismatch
    fix.v2-data checkV2`,
  startupReason: `
    fix.discovery-token-unknown fix.discovery-srv fix.discovery-unreachable fix.name-unlisted fix.dns-unreachable
    fix.executable-format fix.service-user fix.working-directory fix.environment-file fix.program-missing
    fix.mount-failed fix.certificate-permission fix.data-permission fix.bootstrap-conflict fix.listen-host-name
    fix.advertise-missing fix.url-malformed fix.config-syntax fix.certificate-missing fix.key-mismatch
    fix.certificate-unset fix.certificate-not-yet-valid fix.certificate-past-expiry fix.client-certificate-absent
    fix.certificate-revoked fix.certificate-name-refused fix.newer-entry fix.downgrade fix.server-settings
    fix.server-files fix.discovery-waiting fix.port-permission`,
};

export const ADVICE: readonly string[] = Object.entries(KEYS_BY_CATALOGUE).flatMap(
  ([catalogue, keys]) =>
    keys
      .trim()
      .split(/\s+/)
      .map((key) => `${catalogue}.${key}`),
);
