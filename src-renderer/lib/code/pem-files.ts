import type { PemView } from '#contract/clusters/profiles.ts';
import type { ClientSettings } from '#contract/clusters/summary.ts';

export interface PemFiles {
  ca: string | undefined;
  cert: string | undefined;
  key: string | undefined;
}

/**
 * Returns the paths for generated code. A pasted certificate or key gets a default file name, under which the user must
 * save it.
 */
export function pemFiles({ tls }: ClientSettings): PemFiles {
  const path = (pem: PemView | null | undefined, name: string) => {
    if (pem == null) return undefined;
    return pem.kind === 'file' ? pem.path : name;
  };
  return {
    ca: path(tls?.ca, 'ca.pem'),
    cert: path(tls?.cert, 'client.pem'),
    key: path(tls?.key, 'client-key.pem'),
  };
}
