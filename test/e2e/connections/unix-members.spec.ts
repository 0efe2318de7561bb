import { rmSync } from 'node:fs';
import { makeSocketFolder } from '#base/fs/socket-folder.ts';
import { TestCluster } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { addRemote, expect, goTo, screenshots, test } from '../fixtures.ts';

test('manages a cluster whose members advertise Unix sockets', inFull, async ({ page }) => {
  const dir = makeSocketFolder('raftdeck-members-');
  const cluster = await TestCluster.start({ count: 3, advertise: (i) => `unix://${dir}/m${i}` });
  try {
    await addRemote(page, cluster.at(0).address);
    await goTo(page, 'overview');
    await expect(page.getByTestId('member-state')).toHaveCount(3);
    await screenshots(page, 'unix-members');
    await page.getByTestId('member-add').click();
    await page.getByTestId('member-name').fill('m3');
    await page.getByTestId('member-urls').fill('unix://m3:2380');
    await page.getByTestId('member-start-command-show').click();
    const command = page.getByTestId('member-start-command');
    await expect(command).toContainText('--listen-peer-urls=unix://m3:2380');
  } finally {
    await cluster.dispose();
    rmSync(dir, { recursive: true });
  }
});
