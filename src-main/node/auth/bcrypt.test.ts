import { expect, it, onTestFinished, vi } from 'vitest';
import { Bcrypt } from './bcrypt.ts';

const bcrypt = new Bcrypt(4);

it('knows the passwords that it has hashed, and no others', async () => {
  const passwords = ['', 'secret', 'pässwörd', 'a'.repeat(72)];
  const hashes = await Promise.all(passwords.map((password) => bcrypt.hash(password)));
  expect(String(hashes[0])).toMatch(/^\$2a\$04\$.{53}$/);
  for (const [i, hash] of hashes.entries()) {
    const right = await Promise.all(
      passwords.map((password) => bcrypt.matches('ann', password, hash)),
    );
    expect(right).toEqual(passwords.map((_, k) => k === i));
  }
});

it("knows Go's hashes", async () => {
  // bcrypt.GenerateFromPassword([]byte("a\x00b"), 4), and the same for an empty password.
  const hashes: [password: string, hash: string][] = [
    ['a\0b', '$2a$04$EHsl/6gkHuV8Zg62wOgCFeRcth8y6mRGwYToMHubIovZsU0F4e/cG'],
    ['', '$2a$04$1r17tnnSd6FhW6z6XesVBO.vgIfixJDUbKyKWNZ.F8zDXwjDmE.HW'],
  ];
  for (const [password, hash] of hashes) {
    expect(await bcrypt.matches('ann', password, Buffer.from(hash))).toBe(true);
  }
});

it('refuses passwords that bcrypt would cut, in the words of etcd', async () => {
  await expect(bcrypt.hash('a'.repeat(73))).rejects.toThrow(
    'bcrypt: password length exceeds 72 bytes',
  );
});

it('knows a right password for a while, and no other', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  onTestFinished(() => {
    vi.useRealTimers();
  });
  /** Resolves to undefined on a cache miss, because a worker cannot respond within the same event-loop tick. */
  const known = (password: string, hash: Buffer) =>
    Promise.race([bcrypt.matches('bob', password, hash), Promise.resolve()]);
  const hash = await bcrypt.hash('secret');
  const again = await bcrypt.hash('secret');
  await bcrypt.matches('bob', 'secret', hash);
  await bcrypt.matches('bob', 'wrong', hash);
  expect(await known('secret', hash)).toBe(true);
  expect(await known('wrong', hash)).toBeUndefined();
  expect(await known('secret', again)).toBeUndefined();
  vi.advanceTimersByTime(5 * 60_000);
  expect(await known('secret', hash)).toBeUndefined();
});

it('matches nothing where there is no hash', async () => {
  for (const hash of [undefined, Buffer.alloc(0), Buffer.from('no hash')]) {
    expect(await bcrypt.matches('ann', '', hash)).toBe(false);
  }
});

/** Returns the CPU time of all threads. Wall time would depend on the load of the machine. */
function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

it('takes as long for a user who does not exist, also for many attempts at once', async () => {
  const strong = new Bcrypt(9);
  const hash = await strong.hash('secret');
  const times: Record<string, number[]> = { known: [], unknown: [] };
  for (let round = 0; round < 5; round++) {
    for (const [name, known] of [
      ['known', hash],
      ['unknown', undefined],
    ] as const) {
      const before = cpuMs();
      await Promise.all([1, 2, 3].map(() => strong.matches(name, 'guess', known)));
      times[name]?.push(cpuMs() - before);
    }
  }
  const [known = 0, unknown = 0] = Object.values(times).map((all) => Math.min(...all));
  expect(Math.max(known, unknown)).toBeLessThan(2 * Math.min(known, unknown));
});

it('leaves the event loop free while many log in', async () => {
  const strong = new Bcrypt(10);
  const hash = await strong.hash('secret');
  const lags: number[] = [];
  let last = performance.now();
  const timer = setInterval(() => {
    const now = performance.now();
    lags.push(now - last - 5);
    last = now;
  }, 5);
  const logins = Array.from({ length: 12 }, (_, i) => strong.matches(`${i}`, 'secret', hash));
  expect(await Promise.all(logins)).toEqual(logins.map(() => true));
  clearInterval(timer);
  // Hashing on the event loop would make every tick slow. A busy machine slows only some, hence the median.
  lags.sort((a, b) => a - b);
  expect(lags[Math.floor(lags.length / 2)]).toBeLessThan(50);
});
