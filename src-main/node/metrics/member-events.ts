/** The events in a Raft member since it started. gateway/event-metrics.ts describes each. */
export interface MemberEvents {
  slowApplies: number;
  lateHeartbeats: number;
  slowReadIndexes: number;
  failedReadIndexes: number;
  compactedKeys: number;
  leasesGranted: number;
  leasesRevoked: number;
  leasesRenewed: number;
  leasesExpired: number;
}
