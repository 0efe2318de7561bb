import { expect, it } from 'vitest';
import { networkFolder } from './network-folder.ts';

it('distinguishes network folders from local ones', async () => {
  const of = (type: number) => networkFolder('/home', () => Promise.resolve(type), 'linux');
  expect(await of(0x6969)).toBe('NFS');
  // Some systems return the type as a signed number.
  expect(await of(0xff534d42 | 0)).toBe('SMB');
  expect(await of(0xef53)).toBeNull();
  const failing = () => Promise.reject(new Error('no statfs'));
  expect(await networkFolder('/home', failing, 'linux')).toBeNull();
  expect(await networkFolder('\\\\server\\homes\\anna', failing, 'win32')).toBe('SMB');
  expect(await networkFolder('C:\\Users\\anna', failing, 'win32')).toBeNull();
});
