/** Observations of real etcd clusters. `RECORD_INCIDENTS=1 npx vitest run test/incidents` writes them again. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { Finding } from '#contract/diagnosis/findings.ts';
import type {
  Certificate,
  MemberObservations,
  Observations,
  Scrape,
} from '../rules/observations.ts';

const FOLDER = join(import.meta.dirname, 'recordings');
const SUFFIX = '.json.gz';

export interface Recording {
  /** What the test did to the cluster, in the form of `causesOf`. */
  causes: string[];
  observations: Observations;
}

/** Returns "id" or "id member" for each finding, sorted. */
export function causesOf(findings: readonly Pick<Finding, 'id' | 'member'>[]): string[] {
  return findings.map(({ id, member }) => (member === null ? id : `${id} ${member}`)).sort();
}

/** Returns whether a cause is only informational in a cluster that has just started. */
export function isHarmless(cause: string): boolean {
  return cause === 'even-voters' || cause === 'no-compaction';
}

export function recordingNames(): string[] {
  return readdirSync(FOLDER).map((file) => file.slice(0, -SUFFIX.length));
}

export function readRecording(name: string): Recording {
  const { causes, observations } = JSON.parse(gunzipSync(readFileSync(pathOf(name))).toString());
  return { causes, observations: withDefaults(observations) };
}

/** Treats what the collector did not yet read when a recording was made as not observed. */
function withDefaults(seen: Observations): Observations {
  const ofCluster: Partial<Observations> = {
    usesAuth: false,
    authComparison: null,
    addresses: [],
    metricsPorts: [],
    givenUrls: [],
    chosenDeployment: null,
  };
  const ofMember: Partial<MemberObservations> = {
    peerUrls: [],
    returnsAtMs: [],
    starts: [],
    rejectedCertificate: null,
    peerCertificate: 'unread',
    flags: null,
  };
  const ofScrape: Partial<Scrape> = {
    peerSentBytes: {},
    disconnections: {},
    descriptors: null,
    isDefragmenting: false,
    failedDefragmentations: 0,
    downloads: 0,
    authRevision: null,
  };
  const ofCertificate: Partial<Certificate> = { issuedUnixMs: 0 };
  const members = seen.members.map((member) => ({
    ...ofMember,
    ...member,
    scrapes: member.scrapes.map((scrape) => ({ ...ofScrape, ...scrape })),
    certificates: member.certificates?.map((one) => ({ ...ofCertificate, ...one })) ?? null,
  }));
  return { ...ofCluster, ...seen, members };
}

export function writeRecording(name: string, recording: Recording): void {
  const rounded = (_: string, value: unknown) =>
    typeof value === 'number' ? Math.round(10 * value) / 10 : value;
  writeFileSync(pathOf(name), gzipSync(JSON.stringify(recording, rounded), { level: 9 }));
}

function pathOf(name: string): string {
  return join(FOLDER, name.toLowerCase().replace(/[^a-z0-9.]+/g, '-') + SUFFIX);
}
