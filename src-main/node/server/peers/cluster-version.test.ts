import { describe, expect, it } from 'vitest';
import { compareVersions } from '#base/version.ts';
import { versionToPropose } from './cluster-version.ts';

function propose(versions: (string | undefined)[], agreed?: string, strict = false) {
  return versionToPropose({
    members: versions.map((_, i) => ({ ID: BigInt(i) })),
    agreed,
    strict,
    versionOf: (id) => versions[Number(id)],
  });
}

describe('the version of a fresh cluster', () => {
  it('is the lowest of the known member versions', () => {
    expect(propose(['3.6.0', '3.5.0', undefined])).toBe('3.5.0');
  });

  it('waits for every member if capability is strict', () => {
    expect(propose(['3.5.0', '3.5.0', undefined], undefined, true)).toBeUndefined();
    expect(propose(['3.5.0', '3.5.0', '3.4.0'], undefined, true)).toBe('3.4.0');
  });
});

describe('the version of an existing cluster', () => {
  it('is unchanged if members are unreachable or older', () => {
    expect(propose(['3.5.0', undefined, undefined], '3.5.0', true)).toBeUndefined();
    expect(propose(['3.5.0', '3.4.0'], '3.5.0')).toBeUndefined();
  });

  it('is raised once every member supports a newer one', () => {
    expect(propose(['3.6.0', undefined], '3.5.0')).toBeUndefined();
    expect(propose(['3.6.0', '3.10.0'], '3.5.0')).toBe('3.6.0');
  });
});

it('compares versions numerically', () => {
  expect(compareVersions('3.10.0', '3.9.0')).toBeGreaterThan(0);
  expect(compareVersions('3.5', '3.5.0')).toBe(0);
  expect(compareVersions('3.6.1-rc.1', '3.6.0')).toBeGreaterThan(0);
});
