import { describe, expect, it, vi } from 'vitest';
import { systemClock } from '#base/clock.ts';
import { AuthService } from '#proto/etcd/auth.ts';
import { Access } from '#remote/access.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { MetricsSource } from '../shared/metrics-source.ts';
import { ClusterAccess, DENIED_FOR_MS, knownOrThrow, ROLE_MAX_AGE_MS } from './access.ts';
import { AuthRig, permission, SERVERS } from './testing/auth-rig.ts';

describe.each(SERVERS)('the access of a user to %s', (_, options, command) => {
  describe('with a password', options, () => {
    const rig = new AuthRig(command);

    /** Logs in as `orders`. The service's clock stands still until the test advances it. */
    async function logIn(onFinished: (fn: () => void) => void, name: string | null = 'orders') {
      await rig.addRole('team', permission('both', '/b/*'), permission('read', '/a/*'));
      await rig.addUser('orders', 'word', 'team');
      await rig.enable();
      const login = new Access({ user: { name: name ?? 'orders', password: 'word' } });
      const etcd = new EtcdConnection([rig.proxy.url], { access: login, timeoutMs: 60_000 });
      onFinished(() => etcd.dispose());
      const time = { nowMs: 0 };
      const clock = { ...systemClock, nowMs: () => time.nowMs };
      const access = new ClusterAccess({ etcd, clock, name: () => name });
      login.permissions = access;
      const scrape = () =>
        new MetricsSource(login).scrape(rig.direct.endpoints[0] ?? '', AbortSignal.timeout(60_000));
      return { access, time, etcd, scrape, reads: vi.spyOn(etcd, 'read') };
    }
    const readable = async (access: ClusterAccess) =>
      knownOrThrow(await access.current())?.keys.readSpans.map(({ start }) => String(start));

    it('reads a role again after its maximum age if there are no metrics', async ({
      onTestFinished,
    }) => {
      const { access, time } = await logIn(onTestFinished);
      await access.current();
      await rig.grant('team', permission('read', '/c/*'));
      time.nowMs = ROLE_MAX_AGE_MS - 1;
      expect(await readable(access)).toEqual(['/a/', '/b/']);
      time.nowMs = ROLE_MAX_AGE_MS;
      expect(await readable(access)).toEqual(['/a/', '/b/', '/c/']);
    });

    it('does not keep the result of a read that a new login has overtaken', async ({
      onTestFinished,
    }) => {
      const { access, reads } = await logIn(onTestFinished);
      const overtaken = access.fresh();
      access.reset();
      await overtaken;
      reads.mockClear();
      await access.current();
      expect(reads).toHaveBeenCalled();
    });

    it('keeps a role and a denial until the metrics show a change', async ({ onTestFinished }) => {
      const { access, time, reads, scrape } = await logIn(onTestFinished);
      await scrape();
      await access.current();
      reads.mockClear();
      time.nowMs = 10 * ROLE_MAX_AGE_MS;
      await scrape();
      const denial = access.denial();
      denial.note();
      expect(await readable(access)).toEqual(['/a/', '/b/']);
      expect(denial.isActive).toBe(true);
      expect(reads).not.toHaveBeenCalled();

      await rig.grant('team', permission('read', '/c/*'));
      await scrape();
      await expect.poll(() => denial.isActive).toBe(false);
      expect(await readable(access)).toEqual(['/a/', '/b/', '/c/']);
      denial.note();
      time.nowMs += DENIED_FOR_MS;
      expect(denial.isActive).toBe(false);
    });

    it('notices that authentication was disabled', async ({ onTestFinished }) => {
      const { access, time } = await logIn(onTestFinished);
      await access.current();
      await rig.direct.write(AuthService.authDisable, {});
      time.nowMs = ROLE_MAX_AGE_MS;
      expect(await access.current()).toMatchObject({ kind: 'unrestricted', user: null });
    });

    it('does not poll the permissions of root', async ({ onTestFinished }) => {
      const { access, time, reads } = await logIn(onTestFinished, 'operator');
      expect(await access.current()).toMatchObject({ kind: 'unrestricted' });
      reads.mockClear();
      time.nowMs = 10 * ROLE_MAX_AGE_MS;
      expect(await access.current()).toMatchObject({ kind: 'unrestricted' });
      expect(reads).not.toHaveBeenCalled();
    });

    it('does not restrict a certificate whose requests a proxy sends as root', async ({
      onTestFinished,
    }) => {
      const { access } = await logIn(onTestFinished);
      expect(await access.fresh()).toMatchObject({ kind: 'restricted' });
      const sources = { clock: systemClock, name: () => 'orders', isCertificate: () => true };
      const proxied = new ClusterAccess({ ...sources, etcd: rig.direct });
      expect(await proxied.fresh()).toMatchObject({ kind: 'unrestricted' });
    });

    it('sends nothing if the connection names no user', async ({ onTestFinished }) => {
      const { access, reads } = await logIn(onTestFinished, null);
      expect(await access.fresh()).toMatchObject({ kind: 'unknown' });
      expect(reads).not.toHaveBeenCalled();
    });

    it('returns no permissions if they cannot be read', async ({ onTestFinished }) => {
      const { access, etcd, time } = await logIn(onTestFinished);
      await access.current();
      etcd.dispose();
      time.nowMs = ROLE_MAX_AGE_MS;
      expect(await access.current()).toEqual({ kind: 'unknown', error: expect.any(Error) });
      await expect(access.fresh().then(knownOrThrow)).rejects.toThrow();
    });
  });
});
