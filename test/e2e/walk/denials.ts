// Recognises a view that misreports the denials of a restricted user, on a cluster that is healthy.
import type { Page } from '@playwright/test';

const OUTAGE =
  /not responding|Waiting for the cluster|clocks? stopped|[无有]响应|正在等待集群|计时已停/i;
const DENIAL = /permission denied|does not have permission|权限不足/i;
/** These views list keys, so they can show the user's part of any cluster. */
const LISTS_KEYS = /\/(?:keys|history|leases|watch)(?:\?|$)/;

/** Returns the problem of a view that has just been opened, or null. */
export async function findMisreportedDenial(page: Page): Promise<string | null> {
  const main = page.locator('main');
  const lines = (await main.innerText()).split('\n');
  const isHealthy =
    (await page.locator('[data-testid=cluster-health][data-health=healthy]').count()) > 0;
  const outage = lines.find((line) => OUTAGE.test(line));
  if (outage !== undefined && isHealthy) return `Denial reported as an outage: ${outage}`;
  if (!LISTS_KEYS.test(page.url())) return null;
  const [failure] = await main.locator('[data-testid$=-failed]').allInnerTexts();
  const denial = failure ?? lines.find((line) => DENIAL.test(line));
  return denial === undefined
    ? null
    : `Denial instead of the readable keys: ${denial.replaceAll('\n', ' ')}`;
}
