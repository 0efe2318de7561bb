import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { displayText } from './bytes.ts';
import type { I18n } from './i18n/i18n.svelte.ts';

/**
 * Returns a cluster's name for display in text, with a warning if its connection does not verify TLS. Use `cluster.name`
 * only as data (file names, commands, form values) or next to `components/UnverifiedTls.svelte`.
 */
export function clusterLabel(
  { name, skipsTlsVerification }: Pick<ClusterSummary, 'name' | 'skipsTlsVerification'>,
  i18n: Pick<I18n, 't'>,
): string {
  const shown = displayText(name);
  return skipsTlsVerification ? i18n.t('cluster.unverifiedName', { name: shown }) : shown;
}
