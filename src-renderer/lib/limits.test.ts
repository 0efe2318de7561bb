import { expect, it } from 'vitest';
import * as contract from '#contract/calls.ts';
import { MAX_GROUP_CHARS } from '#contract/clusters/appearance.ts';
import * as profiles from '#contract/clusters/profiles.ts';
import { MAX_KEY_BYTES } from '#contract/fields.ts';
import { MAX_SUMMARIES } from '#contract/history/history.ts';
import * as operations from '#contract/keys/operations.ts';
import * as transfer from '#contract/keys/transfer.ts';
import * as txn from '#contract/keys/txn.ts';
import * as leases from '#contract/leases/leases.ts';
import * as topics from '#contract/store-comparison/topics.ts';
import * as limits from './limits.ts';

it('the limits in the renderer equal those of the contract', () => {
  expect(limits.MAX_KEY_BYTES).toBe(MAX_KEY_BYTES);
  expect(limits.MAX_IMPORT_CHUNK_BYTES).toBe(transfer.MAX_IMPORT_CHUNK_BYTES);
  expect(limits.MAX_OPERATIONS_KEPT).toBe(operations.MAX_OPERATIONS_KEPT);
  expect(limits.MAX_EDITS_KEPT).toBe(operations.MAX_EDITS_KEPT);
  expect(limits.MAX_EDIT_BYTES_KEPT).toBe(operations.MAX_EDIT_BYTES_KEPT);
  expect(limits.MAX_TXN_ROWS).toBe(txn.MAX_TXN_ROWS);
  expect(limits.MAX_OWN_NOTE_CHARS).toBe(topics.MAX_OWN_NOTE_CHARS);
  expect(limits.MAX_REFRESHED_LEASES).toBe(leases.MAX_REFRESHED_LEASES);
  expect(limits.MANY_LEASES).toBe(leases.MANY_LEASES);
  expect(limits.MAX_SUMMARIES).toBe(MAX_SUMMARIES);
  expect(limits.MAX_GROUP_CHARS).toBe(MAX_GROUP_CHARS);
  expect(limits.MIN_KEEP_ALIVE_SECONDS).toBe(profiles.MIN_KEEP_ALIVE_SECONDS);
  expect(limits.MAX_KEEP_ALIVE_SECONDS).toBe(profiles.MAX_KEEP_ALIVE_SECONDS);
  expect(limits.MAX_TIMEOUT_SECONDS).toBe(profiles.MAX_TIMEOUT_SECONDS);
  const rename = contract.CALLS['clusters.rename'].input;
  const named = (length: number) =>
    rename.safeParse({ clusterId: 'c', name: 'x'.repeat(length) }).success;
  expect(named(limits.MAX_CLUSTER_NAME_CHARS)).toBe(true);
  expect(named(limits.MAX_CLUSTER_NAME_CHARS + 1)).toBe(false);
  const test = contract.CALLS['clusters.testEndpoints'].input;
  const endpoints = (count: number) =>
    test.safeParse({ endpoints: Array.from({ length: count }, () => 'a:1') }).success;
  expect(endpoints(limits.MAX_ENDPOINTS)).toBe(true);
  expect(endpoints(limits.MAX_ENDPOINTS + 1)).toBe(false);
});
