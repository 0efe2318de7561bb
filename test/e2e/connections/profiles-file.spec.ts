import { readFileSync } from 'node:fs';
import { connectToApp } from '#hosts/control/client.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { startMember } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { addRemote, expect, healthy, ownApp, screenshots, test } from '../fixtures.ts';
import { savedBy } from '../saved.ts';

test(
  'connections are exported to a file and imported from it, and an invalid file is rejected',
  inFull,
  async ({ page }) => {
    test.skip(!hasEtcd, 'etcd and etcdctl are not on PATH');
    const etcd = await startMember('etcd');
    try {
      await healthy(page);
      await addRemote(page, etcd.address);
      await page.getByTestId('add-cluster').click();
      const { path } = await savedBy(page, () => page.getByTestId('profiles-export').click());
      const file = JSON.parse(readFileSync(path, 'utf8'));
      expect(file.clusters).toMatchObject([{ name: 'far', endpoints: [`http://${etcd.address}`] }]);
      await screenshots(page, 'profiles-file');

      await page.getByTestId('profiles-file').setInputFiles(path);
      await expect(page.getByTestId('profiles-said')).toContainText(
        '0 connections imported. 1 was already saved, and is unchanged: far.',
      );
      await page.getByTestId('sidebar-far').click();
      await healthy(page);

      await page.getByTestId('add-cluster').click();
      const tls = { skipVerify: true };
      const clusters = [{ name: 'open', endpoints: [`https://${etcd.address}`], tls }];
      const buffer = Buffer.from(JSON.stringify({ ...file, clusters }));
      const unverified = { name: 'open.json', mimeType: 'application/json', buffer };
      await page.getByTestId('profiles-file').setInputFiles(unverified);
      await expect(page.getByTestId('profiles-said')).toContainText(
        'TLS is not verified for: open.',
      );

      const wrong = { name: 'x.json', mimeType: 'application/json', buffer: Buffer.from('{}') };
      await page.getByTestId('profiles-file').setInputFiles(wrong);
      await expect(page.getByTestId('add-screen')).toContainText('not a valid connections file');
    } finally {
      await etcd.dispose();
    }
  },
);

test.describe('a named connection', inFull, () => {
  test('keeps its protections in the file', ownApp, async ({ page, dataDir, target }) => {
    await page.getByTestId('add-cluster').click();
    await page.getByTestId('remote-name').fill('prod-eu');
    await page.getByTestId('remote-address').fill(target.nodes[0] ?? '');
    await page.getByTestId('remote-connect').click();
    await expect(page.getByTestId('sidebar-prod-eu')).toBeVisible();

    const app = await connectToApp(dataDir);
    if (app === null) throw new Error('the app is not running');
    const named = async (name: string) =>
      (await app.call('clusters.list', {})).find((one) => one.name === name);
    const clusterId = (await named('prod-eu'))?.id ?? '';
    const unprotected = await app.call('profiles.export', {});
    await app.call('clusters.guard', { clusterId });
    await app.call('clusters.setReadOnly', { clusterId, readOnly: true });
    const { text } = await app.call('profiles.export', {});
    await app.call('profiles.import', { text });
    await app.call('profiles.import', { text: unprotected.text });
    expect(await named('prod-eu-2')).toMatchObject({ readOnly: true, guarded: true });
    expect(await named('prod-eu-3')).toMatchObject({ readOnly: false, guarded: false });
    app.close();
    await expect(page.getByTestId('sidebar-prod-eu-2')).toHaveAccessibleName(/read-only/i);
    await page.getByTestId('add-cluster').click();
    await screenshots(page, 'sidebar-protections');
  });
});
