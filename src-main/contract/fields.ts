import { z } from 'zod';
import { clustersMessage } from '#messages/clusters.ts';
import { parseLeaseId } from './leases/lease-id.ts';

/** Schemas that the inputs of calls and streams share. */

export const MAX_KEY_BYTES = 64 * 1024;

export const bytes = (max: number) =>
  // z.instanceof would require an ArrayBuffer behind the bytes, which the type of Buffer does not guarantee.
  z
    .custom<Uint8Array>((value) => value instanceof Uint8Array, 'bytes')
    .refine((b) => b.length <= max, `more than ${max} bytes`);
export const keyBytes = bytes(MAX_KEY_BYTES);
export const nonEmptyKey = keyBytes.refine(
  (key) => key.length > 0,
  String(clustersMessage('emptyKey')),
);
export const revision = z.number().int().nonnegative().max(Number.MAX_SAFE_INTEGER);
export const hexId = z
  .string()
  .regex(/^[0-9a-f]{1,16}$/, 'expected a hex ID, as etcdctl prints it');
/** Accepts every spelling of a lease ID that etcdctl prints, and yields the canonical one. */
export const leaseId = z
  .string()
  .overwrite((text) => parseLeaseId(text) ?? text)
  .regex(/^[0-9a-f]{1,16}$/, 'expected a lease ID, as etcdctl prints it');
export const clusterId = z.string().regex(/^[A-Za-z0-9_-]{1,64}$/);
export const inCluster = <T extends z.ZodRawShape>(shape: T) =>
  z.object({ clusterId, ...shape }).strict();
/** The input of a call without parameters. */
export const none = z.object({}).strict();
export const nodeName = z.string().min(1).max(128);

/** The words of a search field. */
export const searchWords = z.array(z.string().max(MAX_KEY_BYTES)).max(1_000);
/** Makes a search also match the decoded text of a URL-encoded key, which the window shows. */
export const decodesKeys = z.boolean().optional();
