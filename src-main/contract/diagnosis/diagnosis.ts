/** Calls that examine a cluster. The overview stream carries the latest diagnosis. */
import { z } from 'zod';
import { metricsEndpoints } from '../clusters/profiles.ts';
import { type Calls, gives } from '../define.ts';
import { inCluster } from '../fields.ts';
import type { ClusterOverview } from '../overview/overview.ts';
import { DEPLOYMENT_IDS } from './deployments.ts';
import type { UpgradeReport } from './upgrade.ts';

/**
 * - progress: one new probe of every member, to decide whether a change is safe. It usually takes one round trip.
 * - status: also the measurements that a short sample allows. It takes about a second, or several if something is wrong.
 * - full: a sample of about ten seconds, and a comparison of the members' data.
 */
const depth = z.enum(['progress', 'status', 'full']);

export type Depth = z.infer<typeof depth>;

export const DIAGNOSIS_CALLS = {
  /** Collects fresh evidence, and returns the overview that is based on it. */
  'diagnosis.run': {
    input: inCluster({
      depth,
      /** Whether a full diagnosis compares hashes. By default it does if no database is larger than 100 MiB. */
      hash: z.boolean().optional(),
      /** Addresses that serve /metrics, in addition to those of the connection. */
      metricsEndpoints: metricsEndpoints.optional(),
      /** The deployment to write the steps for, in place of the detected or chosen one. */
      deployment: z.enum(DEPLOYMENT_IDS).optional(),
      /**
       * Checks that are unfinished after this time are skipped. The comparison of the data still gets 7 s, and the time
       * for which this machine delays a full diagnosis does not count.
       */
      withinMs: z.number().int().min(1).max(3_600_000).default(17_000),
    }),
    output: gives<ClusterOverview>(),
    effect: 'read',
    cost: 'store',
    needs: 'live',
  },
  /** Checks whether the cluster can be upgraded. It runs a full diagnosis, and before etcd 3.6 it downloads each member's database. */
  'diagnosis.upgrade': {
    input: inCluster({
      /** Lifts the limits of size and time for downloading and comparing the databases. */
      download: z.boolean().default(false),
      metricsEndpoints: metricsEndpoints.optional(),
      deployment: z.enum(DEPLOYMENT_IDS).optional(),
    }),
    output: gives<UpgradeReport>(),
    effect: 'read',
    cost: 'store',
    needs: 'maintenance',
  },
  /** Sets the deployment that the cluster's plans are for, until the app quits. null returns to the detected one. */
  'diagnosis.chooseDeployment': {
    input: inCluster({ deployment: z.enum(DEPLOYMENT_IDS).nullable() }),
    output: gives<Record<string, never>>(),
    effect: 'app',
    needs: 'live',
  },
  /** Returns the recent measurements of each member that exports metrics. */
  'diagnosis.series': {
    input: inCluster({}),
    output: gives<MemberSeries[]>(),
    effect: 'read',
    cost: 'constant',
    needs: 'maintenance',
  },
} as const satisfies Calls;

export interface MemberSeries {
  member: string;
  /** Oldest first, for up to 15 minutes. */
  points: MetricsPoint[];
}

/** Means and rates since the previous point. A value is null if nothing was measured, as for syncs without writes. */
export interface MetricsPoint {
  /** Unix milliseconds. */
  atMs: number;
  walSyncMs: number | null;
  commitMs: number | null;
  /** To the slowest peer. etcd measures it every 30 seconds. */
  peerRoundTripMs: number | null;
  requestsPerSecond: number | null;
  errorsPerSecond: number | null;
  /** Client traffic. */
  sentBytesPerSecond: number | null;
  receivedBytesPerSecond: number | null;
  watchers: number | null;
  dbSizeBytes: number | null;
}
