/** Detects keys in etcd's v2 store, which the v3 API cannot see. */
import { errorMessage } from '#base/errors.ts';
import type { Access } from '#remote/access.ts';
import { readText } from '../shared/prometheus-text.ts';

/** Returns null unless the member is seen to serve the v2 API. If that requires a v2 login, it shows no keys. */
export async function probeV2Api(
  endpoint: string,
  access: Access,
  signal?: AbortSignal,
): Promise<{ hasKeys: boolean } | null> {
  try {
    const { node } = JSON.parse(await readText(endpoint, '/v2/keys/', access, signal));
    return { hasKeys: (node.nodes ?? []).length > 0 };
  } catch (error) {
    return errorMessage(error) === 'HTTP 401' ? { hasKeys: false } : null;
  }
}

/** Returns null if the member does not serve the v2 API. */
export async function hasV2Keys(endpoint: string, access: Access): Promise<boolean | null> {
  return (await probeV2Api(endpoint, access))?.hasKeys ?? null;
}
