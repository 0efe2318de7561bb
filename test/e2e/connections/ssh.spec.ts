import { hasEtcd } from '#remote/testing/etcd.ts';
import { hasSshd, startSshd, type TestSshd } from '#remote/testing/sshd.ts';
import { startMember, type TestMember } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { expectAccessible } from '../a11y.ts';
import { expect, healthy, ownApp, screenshots, test } from '../fixtures.ts';

test.describe('a cluster behind an SSH host', { tag: [inFull.tag, ownApp.tag] }, () => {
  test.skip(!hasEtcd || !hasSshd, 'etcd or sshd is not there');
  let etcd: TestMember;
  let sshd: TestSshd;
  const { PATH } = process.env;
  test.beforeAll(async () => {
    [etcd, sshd] = await Promise.all([startMember('etcd'), startSshd()]);
    process.env.PATH = sshd.path;
  });
  test.afterAll(async () => {
    process.env.PATH = PATH;
    await Promise.all([etcd?.dispose(), sshd?.close()]);
  });

  test('connects after the host key and passphrase prompts', async ({ page }) => {
    await page.getByTestId('add-cluster').click();
    await page.getByTestId('remote-connect').click();
    await page.getByTestId('connect-addresses').fill(etcd.address);
    await page.getByTestId('connect-reach').getByRole('radio', { name: 'Through SSH' }).click();
    await page.getByTestId('connect-ssh').fill('locked');
    await page.getByTestId('connect-ssh').press('Enter');
    const question = page.getByTestId('ssh-question');
    await expect(question).toContainText('The authenticity of host');
    await expectAccessible(page, 'ssh-question');
    await screenshots(page, 'ssh-question');
    await page.getByTestId('ssh-answer').fill('yes');
    await page.getByTestId('ssh-answer').press('Enter');
    await expect(question).toContainText('Enter passphrase for key');
    await expect(page.getByTestId('ssh-answer')).toHaveAttribute('type', 'password');
    await page.getByTestId('ssh-answer').fill('word');
    await page.getByTestId('ssh-answer').press('Enter');
    await healthy(page);
    await expect(question).toBeHidden();
  });
});
