// @module-tag full
import { beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { hasPostgres, sharedPostgres, type TestPostgres } from '#test/support/postgres.ts';
import { enableAuth, getValue, nodeForTest, openNode, putKey } from './testing/nodes.ts';

const DAMAGE = [
  "UPDATE setting SET value = '\\x01' WHERE key = 'access'",
  "UPDATE setting SET value = set_byte(value, 0, 2) WHERE key = 'access'",
  "DELETE FROM setting WHERE key = 'access'",
  "UPDATE setting SET key = 'x' || key",
  "UPDATE setting SET kind = 'leases'",
  "UPDATE setting SET value = '\\xffff' WHERE key = 'user/root'",
  "UPDATE setting SET value = '' WHERE key = 'role/root'",
];

describe.skipIf(!hasPostgres)('access settings that cannot be decoded', () => {
  let postgres: TestPostgres;
  let url: string;

  beforeAll(async () => {
    postgres = await sharedPostgres();
    url = postgres.database();
    const node = await openNode('first', url);
    await enableAuth(node);
    await node.stop();
    postgres.sql('CREATE TABLE intact AS TABLE setting');
  });
  beforeEach(() => void postgres.sql('DELETE FROM setting; INSERT INTO setting TABLE intact'));

  async function expectStop(damage: string): Promise<void> {
    const onReset = vi.fn();
    const node = await nodeForTest('running', url, onReset);
    postgres.sql(`UPDATE head SET turn = turn + 1, settings = turn + 1; ${damage}`);
    await expect(getValue(node, 'k')).rejects.toThrow();
    await expect(putKey(node, 'k')).rejects.toThrow();
    expect(onReset.mock.calls).toEqual([[expect.any(String), 'undecodable']]);
    expect(node.state.users.enabled).toBe(true);
  }

  test.each(DAMAGE)('stop a running node and prevent a start: %s', async (damage) => {
    await expectStop(damage);
    await expect(nodeForTest('new', url)).rejects.toMatchObject({ code: 'DatabaseUnusable' });
  });

  test('stop a running node if all rows vanish', () => expectStop('DELETE FROM setting'));

  test('prevent a start while a restore has not finished their table', async () => {
    postgres.sql('DROP TABLE setting');
    await expect(nodeForTest('new', url)).rejects.toThrow('missing or incomplete');
    postgres.sql('CREATE TABLE setting (LIKE intact)');
    await expect(nodeForTest('new', url)).rejects.toThrow('missing or incomplete');
  });
});
