/** The values of the example company's keys. Each is a pure function of its arguments. */
import type { Random } from '#base/prng.ts';

export interface Service {
  name: string;
  team: string;
}

/** The deployment that a setting belongs to. */
export interface Deployment {
  environment: string;
  region: string;
  service: Service;
}

export function json(value: unknown): string {
  return `${JSON.stringify(value, null, 2)}\n`;
}

export function hex(random: Random, digits: number): string {
  return Array.from({ length: digits }, () => random.below(16).toString(16)).join('');
}

export function pick<T>(random: Random, choices: readonly T[]): T {
  return choices[random.below(choices.length)] as T;
}

export function logging({ region, service }: Deployment, level: string): string {
  return `level: ${level}
format: json
sampling:
  initial: 100
  thereafter: 10
outputs:
  - type: stdout
  - type: otlp
    endpoint: collector.internal:4317
    compress: true
fields:
  region: ${region}
  team: ${service.team}
`;
}

export function timeouts(version: number): string {
  const retry = { attempts: version < 3 ? 2 : 3, backoffMs: 250 };
  return json({ connectMs: 800, readMs: version < 2 ? 3_000 : 5_000, retry });
}

export function autoscaling({ environment }: Deployment, random: Random): string {
  const minReplicas = environment === 'production' ? 3 : 1;
  return `minReplicas: ${minReplicas}
maxReplicas: ${minReplicas * (2 + random.below(6))}
targets:
  cpuPercent: 70
  queueDepth: ${pick(random, [50, 100, 250])}
scaleDownAfter: 5m
`;
}

export function circuitBreaker(random: Random): string {
  const errorRatePercent = pick(random, [10, 25, 50]);
  return json({ errorRatePercent, minimumRequests: 20, windowSeconds: 30, halfOpenProbes: 3 });
}

export function database({ environment, region, service }: Deployment, random: Random): string {
  const host = `${service.team}.${region}.${environment}.db.internal`;
  return json({ host, port: 5432, database: service.name, poolSize: 8 + 4 * random.below(7) });
}

export function rollout(service: Service, percent: number, generation: number): string {
  return json({ percent, enabled: percent > 0, owner: service.team, generation });
}

export function usageLimit(random: Random): string {
  const plan = pick(random, ['starter', 'business', 'enterprise']);
  return JSON.stringify({ plan, requests: 50_000 * (1 + random.below(40)), overage: 'throttle' });
}

export function order(random: Random): string {
  const state = pick(random, ['reserved', 'paid', 'packed', 'shipped']);
  const totalCents = 500 + random.below(30_000);
  return JSON.stringify({ state, items: 1 + random.below(6), totalCents, currency: 'EUR' });
}

export function address(random: Random): string {
  return `10.4.${random.below(8)}.${2 + random.below(250)}:8080`;
}

export function heartbeat(random: Random, sequence: number): string {
  const isHealthy = random.below(40) > 0;
  const queueDepth = isHealthy ? random.below(40) : 800 + random.below(200);
  return JSON.stringify({ queueDepth, healthy: isHealthy, sequence });
}

/** Returns a report of about 100 bytes for each account. */
export function report(random: Random, run: number, accountCount: number): string {
  const accounts = Array.from({ length: accountCount }, (_, i) => ({
    account: `ledger-${10_000 + i}`,
    settledCents: random.below(9_000_000),
    unmatched: random.below(4),
  }));
  return json({ run, currency: 'EUR', accounts });
}
