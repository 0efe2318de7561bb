import { connectToApp } from '#hosts/control/client.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { enableAuth } from '#remote/testing/etcdctl.ts';
import { etcdctl } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { expectAccessible } from '../a11y.ts';
import { expect, healthy, ownApp, test } from '../fixtures.ts';
import { launchApp } from '../hosts.ts';

test.skip(!hasEtcd, 'etcd and etcdctl are not on PATH');
test.use({ where: 'a remote etcd' });

test(
  'the app prompts for the passphrase after a restart, and for a login if that prompt is dismissed',
  { tag: [inFull.tag, ownApp.tag] },
  async ({ app, dataDir, target: { nodes } }, { project }) => {
    enableAuth((...args) => etcdctl(nodes, ...args));
    const client = await connectToApp(dataDir);
    if (client === null) throw new Error('the app does not answer');
    await client.call('secrets.keep', { keeping: 'passphrase', passphrase: 'open sesame' });
    const [far] = (await client.call('clusters.list', {})).filter(({ kind }) => kind === 'remote');
    await client.call('users.logIn', {
      clusterId: far?.id ?? '',
      name: 'root',
      password: 'secret',
    });
    await client.call('clusters.remove', { clusterId: 'dev', deleteData: true });
    client.close();
    await app.close();

    const again = await launchApp(project.name, dataDir);
    try {
      const { page } = again;
      await expectAccessible(page, 'secrets');
      await page.keyboard.press('Escape');
      await expectAccessible(page, 'login-dialog');
      await page.getByTestId('login-password').fill('secret');
      await page.keyboard.press('Enter');
      await expect(page.getByTestId('login-dialog')).toBeHidden();
      await healthy(page);
    } finally {
      await again.close();
    }
  },
);
