import { readFileSync } from 'node:fs';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { startMember } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { addRemote, expect, healthy, screenshots, test } from './fixtures.ts';
import { savedBy } from './saved.ts';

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
      await expect(page.getByTestId('profiles-said')).toContainText('1 connection imported');
      await page.getByTestId('sidebar-far-2').click();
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
