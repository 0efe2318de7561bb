import { percentDecoded } from '#common/keys/percent-escapes.ts';
import { providerKey } from '#testing/dubbo.ts';
import { inFull } from '../../support/full.ts';
import { copied, expect, goTo, test } from '../fixtures.ts';
import { readKeyNames } from '../key-names.ts';

const HOSTS = ['192.168.1.7', '192.168.1.8', '192.168.1.9'];
const KEYS = HOSTS.map((host, timestamp) => providerKey(host, { timestamp }));

test(
  'URL-encoded keys show their hosts, are found decoded, and are copied exactly',
  inFull,
  async ({ page, target: { client } }) => {
    for (const key of KEYS) await client.put(key, '');
    await page.setViewportSize({ width: 1000, height: 700 });
    await goTo(page, 'keys');
    const rows = page.getByTestId('key-row');
    await rows.filter({ hasText: '192.168.1.8' }).click();
    const heading = page.getByTestId('key-name');
    await expect(heading).toHaveText(KEYS[1] ?? '');
    const drawnHosts = async () =>
      (await readKeyNames(rows)).map(({ text, isClipped }) =>
        isClipped ? 'clipped' : /[\d.]+(?=:20880)/.exec(percentDecoded(text))?.[0],
      );
    await expect.poll(drawnHosts).toEqual(HOSTS);
    // The first escapes of the name precede its host.
    await expect(heading.locator('[data-mark="://"]')).toBeInViewport({ ratio: 0.9 });

    await heading.selectText();
    await page.keyboard.press('ControlOrMeta+c');
    expect(await copied(page)).toBe(KEYS[1]);

    await page.getByTestId('keys-search').fill('192.168.1.7:20880');
    await expect(rows).toHaveCount(1);
    await expect(rows.locator('mark')).toHaveText('192.168.1.7%3A20880');
  },
);
