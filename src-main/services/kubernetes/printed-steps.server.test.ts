// @module-tag full
/** Checks the steps and Helm records of an export without Kubernetes. helm-recovery.server.test.ts runs them for real. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { LAST_APPLIED } from '#common/kubernetes/manifest-notes.ts';
import type { Shell } from '#common/shell/command.ts';
import * as environment from '#hosts/cli/environment.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { NAMESPACE, SETTINGS, useStore } from '#test/support/kubernetes-store.ts';
import { storedValue } from './testing/fill-store.ts';

const RECORD = '/registry/secrets/shop/sh.helm.release.v1.ledger.v2';
const PAGE = '/registry/configmaps/shop/page';
const ACCOUNT = '/registry/serviceaccounts/shop/default';
const ROLLBACK = 'helm rollback ledger 2 --namespace shop';

describe.skipIf(!hasEtcd)('an export', () => {
  const { dir, put, remove, keys } = useStore();
  const putCore = (key: string, kind: string, fields: object, spec?: object) => {
    const metadata = { name: key.split('/').at(-1), namespace: 'shop', ...fields };
    return put(key, JSON.stringify({ apiVersion: 'v1', kind, metadata, spec }));
  };
  beforeEach(async () => {
    for (const key of [NAMESPACE, SETTINGS]) await put(key, storedValue(key));
  });

  it.each<[Shell, string, string | RegExp]>([
    ['powershell', 'a.yaml', "-p '[{op: test, path: /status/phase, value: Released}, "],
    ['cmd', 'b.yaml', '-p "[{op: test, path: /status/phase, value: Released}, '],
    [
      'cmd',
      '100%.yaml',
      /run it in PowerShell:\n .+ -f '.*100%\.yaml' '--template=[^']+' \| kubectl create/,
    ],
    [
      'cmd',
      'c & d.yaml',
      /-f "[^"]+c & d\.yaml" "--template=[^"]+" \| kubectl create -f - [\w =-]+ \| kubectl patch -f - [\w =-]+ -p "[^"]+"\n/,
    ],
  ])('prints commands that %s can run for the file %s', async (shell, file, expected) => {
    const detection = vi.spyOn(environment, 'userShell').mockReturnValue(shell);
    onTestFinished(() => detection.mockRestore());
    const claim = '/registry/persistentvolumeclaims/shop/data';
    await putCore(claim, 'PersistentVolumeClaim', {}, { volumeName: 'disk' });
    await putCore('/registry/persistentvolumes/disk', 'PersistentVolume', {});
    const { stderr } = await keys('manifests', claim, '-o', join(dir, file));
    expect(stderr).toMatch(expected);
    expect(stderr).toMatch(
      /kubectl create.*kubectl patch pv.*kubectl get -f.*Deploy once.*kubectl replace -f/s,
    );
  });

  it("leaves out kubectl's copy of an applied object, and needs no further step", async () => {
    await putCore(PAGE, 'ConfigMap', { annotations: { [LAST_APPLIED]: '{}' } });
    const file = join(dir, 'notes.yaml');
    const { stdout, stderr } = await keys('manifests', '-n', 'shop', '--json', '-o', file);
    const { notes, steps } = JSON.parse(stdout);
    expect(notes).toEqual([]);
    expect([steps, stderr]).toEqual([undefined, '']);
    expect(readFileSync(file, 'utf8')).not.toContain('last-applied');
  });

  it('names only the existing objects whose content has changed since its revision', async () => {
    const pod = (name: string, fields: object, image: string) =>
      putCore(`/registry/pods/shop/${name}`, 'Pod', fields, { containers: [{ image }] });
    for (const name of ['edited', 'touched', 'terminating', 'gone']) await pod(name, {}, 'old');
    const { header } = await putCore(ACCOUNT, 'ServiceAccount', { labels: { team: 'a' } });
    await pod('edited', {}, 'new');
    await pod('touched', { generation: 2 }, 'old');
    await pod('terminating', { deletionTimestamp: '2026-01-01T00:00:00Z' }, 'new');
    for (const key of ['/registry/pods/shop/gone', ACCOUNT]) await remove(key);
    await putCore(ACCOUNT, 'ServiceAccount', {});
    const { stderr, code } = await keys(
      'manifests',
      '-n',
      'shop',
      '--rev',
      String(header?.revision),
    );
    expect([code, stderr]).toEqual([
      0,
      expect.stringContaining('present content: Pod shop/edited.'),
    ]);
    expect((await keys('manifests', '-n', 'shop')).stderr).not.toContain('have changed');
  });

  describe('after helm uninstall', () => {
    const mark = (status: string) =>
      putCore(RECORD, 'Secret', {
        labels: { owner: 'helm', name: 'ledger', version: '2', status },
      });
    const statusIn = async (...args: string[]) => {
      const { stdout, stderr } = await keys('manifests', ...args);
      const statuses = parseAllDocuments(stdout).flatMap(
        (one) => one.getIn(['metadata', 'labels', 'status']) ?? [],
      );
      return [...statuses, ...(stderr.includes(ROLLBACK) ? ['rollback'] : [])];
    };
    beforeEach(async () => {
      const annotations = {
        'meta.helm.sh/release-name': 'ledger',
        'meta.helm.sh/release-namespace': 'shop',
      };
      await putCore(PAGE, 'ConfigMap', { annotations });
      await mark('deployed');
      await mark('uninstalling');
      for (const key of [SETTINGS, PAGE]) await remove(key);
    });

    it('has the deleted record from before its mark', async () => {
      await remove(RECORD);
      expect(await statusIn(RECORD, '--secrets')).toEqual(['deployed']);
    });

    it('skips the record if the release has been installed again', async () => {
      await remove(RECORD);
      await putCore(RECORD.replace(/2$/, '1'), 'Secret', {
        labels: { owner: 'helm', name: 'ledger', version: '1', status: 'deployed' },
      });
      expect(await statusIn('-n', 'shop', '--secrets', '--deleted')).toEqual(['deployed']);
    });

    it('adds a kept record only for an object of its release, and only with Secrets', async () => {
      await mark('uninstalled');
      expect(await statusIn(PAGE, '--secrets')).toEqual(['deployed', 'rollback']);
      expect(await statusIn(PAGE)).toEqual(['rollback']);
      expect(await statusIn(SETTINGS, '--secrets')).toEqual([]);
      expect(await statusIn('-n', 'shop', '--secrets')).toEqual(['uninstalled', 'rollback']);
      expect(await statusIn('-n', 'shop', '--secrets', '--deleted')).toEqual([
        'deployed',
        'rollback',
      ]);
    });
  });
});
