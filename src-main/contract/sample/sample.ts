/** The sample application, which gives a local cluster realistic keys and activity. */
import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { inCluster } from '../fields.ts';

/** Why a started sample application writes nothing. It resumes automatically when the cause is gone. */
export type SamplePause =
  /** The cluster is stopped, has no quorum or does not respond. */
  | 'unavailable'
  | 'readOnly'
  /** The app is not logged in, or its user lacks a permission. */
  | 'denied'
  /** The database is nearly full. */
  | 'space'
  /** The history has reached the application's limit, and has to be compacted by the user. */
  | 'history';

export type SampleStatus =
  | { state: 'running' }
  | { state: 'paused'; reason: SamplePause }
  /** It is not running, but its keys exist, as after a restart of the app. */
  | { state: 'stopped' };

export interface SampleRemoval {
  removed: number;
  /** The number of its keys that were kept, because another client had edited or re-created them. */
  kept: number;
  /** How many of the kept keys are still on one of its leases, and expire with it. Absent if there are none. */
  expiring?: number;
}

export const SAMPLE_CALLS = {
  /** Creates those of the sample's keys that do not exist, or resumes with the keys of an earlier run. */
  'sample.start': {
    input: inCluster({}),
    output: gives<Record<string, never>>(),
    effect: 'write',
    needs: 'processes',
  },
  /** Stops the application, and removes the keys and leases that it created. It stops even if the removal fails. */
  'sample.stop': {
    input: inCluster({}),
    output: gives<SampleRemoval>(),
    effect: 'destroy',
    needs: 'processes',
  },
} as const satisfies Calls;

export const SAMPLE_STREAMS = {
  /**
   * Sends the statuses by cluster id, without the clusters on which no sample is known. The started applications run
   * only while this stream is open, so that they write nothing while the app has no window.
   */
  'sample.follow': {
    input: z.object({}).strict(),
    output: gives<Record<string, SampleStatus>>(),
    effect: 'app',
  },
} as const satisfies Calls;
