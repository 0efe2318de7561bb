import { untoldWarning } from '#common/clusters/untold-warning.ts';
import type { Withdrawal } from '#contract/clusters/lease-holders.ts';
import type { AppContext } from './context.ts';
import { inLanguage } from './i18n/main-messages.ts';

/** Names the clients that were not notified of the end of a pause of lease expiry. The toast stays until it is closed. */
export function warnOfUntold(
  app: Pick<AppContext, 'toasts' | 'i18n'>,
  clusterId: string,
  result: Withdrawal,
): void {
  const warning = untoldWarning(result);
  if (warning === undefined) return;
  app.toasts.failed(inLanguage(warning, app.i18n.language), undefined, { clusterId });
}
