import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { Etcd3 } from 'etcd3';

/** The keys of a small shop, which is the example in all of the manual's screenshots. */
const KEYS: Record<string, string> = {
  '/shop/config/cart': json({ currency: 'EUR', maxItems: 50, keepDays: 14 }),
  '/shop/config/checkout': checkout(1, 15),
  '/shop/config/search': json({ language: 'en', fuzzy: true, pageSize: 24 }),
  '/shop/features/gift-cards': 'on',
  '/shop/features/new-cart': 'off',
  '/shop/features/same-day-delivery': 'off',
  '/shop/locks/stock-count': 'worker-1',
  '/shop/prices/espresso-cup': '9.50',
  '/shop/prices/moka-pot': '34.00',
  '/shop/prices/tea-pot': '28.00',
};

const SERVICES = [
  { name: 'cart', address: '10.0.1.11:8080', ttlSeconds: 60 },
  { name: 'cart', address: '10.0.1.12:8080', ttlSeconds: 60 },
  { name: 'checkout', address: '10.0.1.21:8080', ttlSeconds: 120 },
  { name: 'search', address: '10.0.1.31:8080', ttlSeconds: 300 },
];

const ITEMS = ['espresso-cup', 'moka-pot', 'tea-pot'];
const PHOTO_BYTES = 400_000;
const SALE_EVERY_MS = 250;

function json(value: unknown): string {
  return JSON.stringify(value, null, 2);
}

function checkout(retries: number, timeoutSeconds: number): string {
  return json({ payment: ['card', 'invoice'], retries, timeoutSeconds, currency: 'EUR' });
}

/** Simulates the shop's services as clients of the cluster. */
export class Shop {
  readonly #client: Etcd3;
  #sold = 0;
  #isOpen = true;
  #sales = Promise.resolve();

  constructor(endpoints: readonly string[]) {
    this.#client = new Etcd3({ hosts: endpoints.map((endpoint) => `http://${endpoint}`) });
  }

  async open(): Promise<void> {
    for (const [key, value] of Object.entries(KEYS)) await this.#client.put(key).value(value);
    for (const item of ITEMS) {
      await this.#client.put(`/shop/photos/${item}.jpg`).value(randomBytes(PHOTO_BYTES));
    }
    // The history of one key.
    await this.#client.put('/shop/config/checkout').value(checkout(1, 30));
    await this.#client.put('/shop/config/checkout').value(checkout(3, 30));
    for (const { name, address, ttlSeconds } of SERVICES) {
      // The client renews the lease until it is closed.
      const lease = this.#client.lease(ttlSeconds);
      await lease.put(`/shop/services/${name}/${address}`).value(json({ version: '4.2.0' }));
    }
    const night = this.#client.lease(3_600, { autoKeepAlive: false });
    await night.put('/shop/locks/nightly-report').value('worker-3');
    for (const _ of ITEMS) await this.#sell();
  }

  /** Writes orders continuously until `close` is called. */
  startSelling(): void {
    const sell = async () => {
      while (this.#isOpen) {
        // Writes fail while the cluster has no leader.
        await this.#sell().catch(() => {});
        await sleep(SALE_EVERY_MS);
      }
    };
    this.#sales = sell();
  }

  async #sell(): Promise<void> {
    const item = ITEMS[this.#sold % ITEMS.length];
    const number = 10_400 + this.#sold;
    const left = 400 - Math.floor(this.#sold++ / ITEMS.length);
    const order = json({ item, pieces: 1, paid: true });
    await this.#client.put(`/shop/orders/${number}`).value(order);
    await this.#client.put(`/shop/stock/${item}`).value(String(left));
  }

  async close(): Promise<void> {
    this.#isOpen = false;
    await this.#sales;
    this.#client.close();
  }
}
