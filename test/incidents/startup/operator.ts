/** Follows the plan that `raftdeck doctor --log` prints, step by step. Only its steps change a member's stored settings. */
import { execFile } from 'node:child_process';
import { cpSync, existsSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { RAFTDECK, type Ran } from '../../support/tools.ts';
import { readFlags, readManifestFlags, readSwitch, readVariables } from '../printed-settings.ts';
import type { Lab, Member } from './lab.ts';

const WRITE_PAUSE_MS = 100;

export interface PrintedStep {
  id: string;
  text: string;
  isFallback: boolean;
  interrupts: string | null;
  loses: string | null;
}

export function raftdeck(lab: Lab, ...args: string[]): Promise<Ran> {
  const env = { ...process.env, RAFTDECK_DATA_DIR: join(lab.dir, 'raftdeck') };
  return new Promise((resolve) => {
    execFile(process.execPath, [RAFTDECK, ...args], { env }, (error, stdout, stderr) =>
      resolve({ code: Number(error?.code ?? 0), stdout, stderr }),
    );
  });
}

/** Writes through the given members until it is stopped. */
export class Writer {
  readonly acknowledged: string[] = [];
  #isStopped = false;
  readonly #done: Promise<void>;

  constructor(lab: Lab, members: Member[]) {
    const etcd = lab.connect(...members);
    const loop = async () => {
      for (let i = 0; !this.#isStopped; i++) {
        const key = `/writer/${i}`;
        await etcd.put({ key: Buffer.from(key), value: Buffer.of(1) }).then(
          () => this.acknowledged.push(key),
          () => {},
        );
        await sleep(WRITE_PAUSE_MS);
      }
    };
    this.#done = loop();
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#done;
  }
}

/** What a step makes the operator do next. */
export type Next = 'skip to the last step' | 'use the last resort' | undefined;
export type Actions = Record<string, (step: PrintedStep) => Promise<Next> | Promise<void> | void>;

export class Operator {
  readonly #lab: Lab;
  readonly #member: Member;
  readonly #others: Member[];
  #diagnosis = '';
  /** What `members add` has printed. */
  #settings = '';
  readonly #deployment: string;

  constructor(lab: Lab, member: Member, others: Member[] = [], deployment = 'flags') {
    this.#deployment = deployment;
    this.#lab = lab;
    this.#member = member;
    this.#others = others;
  }

  get copy(): string {
    return join(this.#lab.dir, 'copy');
  }

  /** Returns the cause and the steps that were taken. `own` has the actions that depend on the incident. */
  async follow(
    own: Actions = {},
    log: string = this.#member.log,
  ): Promise<{ cause: string; taken: PrintedStep[] }> {
    const file = join(this.#lab.dir, 'member.log');
    writeFileSync(file, log);
    const { stdout } = await raftdeck(
      this.#lab,
      'doctor',
      '--log',
      file,
      '--deployment',
      this.#deployment,
      '--json',
    );
    const plan = JSON.parse(stdout) as { findings: { id: string }[]; steps: PrintedStep[] };
    const actions = { ...this.#actions(), ...own };
    const taken: PrintedStep[] = [];
    let skipTo: string | undefined;
    let isLastResort = false;
    for (const step of plan.steps) {
      if (skipTo === undefined ? step.isFallback && !isLastResort : step.id !== skipTo) continue;
      isLastResort ||= step.id === 'last-resort';
      const action = actions[step.id];
      if (action === undefined) throw new Error(`unexpected step ${step.id}: ${this.#diagnosis}`);
      taken.push(step);
      const next = await action(step);
      skipTo = next ? (next === 'use the last resort' ? 'last-resort' : 'verify') : undefined;
    }
    if (skipTo !== undefined) throw new Error(`the plan cannot continue: ${this.#diagnosis}`);
    return { cause: plan.findings.map(({ id }) => id).join(), taken };
  }

  /** Returns the actions that force a new cluster on one member, and replace the others. */
  lastResortOn(survivor: Member): Actions {
    return {
      'last-resort': async ({ text }) => {
        survivor.flags[readSwitch('Add', text)] = 'true';
        await survivor.start();
      },
      'end-forced-start': async ({ text }) => {
        delete survivor.flags[readSwitch('Remove', text)];
        await survivor.stop();
        await survivor.start();
      },
      'rejoin-others': async () => {
        for (const member of [this.#member, ...this.#others].filter((one) => one !== survivor)) {
          await this.#add(member, [survivor]);
          await this.#startEmpty(member);
          await this.#must([survivor], 'members', 'promote', member.name);
        }
      },
    };
  }

  async #add({ name, peerUrl }: Member, through: Member[]): Promise<void> {
    const flags = ['--name', name, '--peer-urls', peerUrl, '--deployment', this.#deployment];
    this.#settings = await this.#must(through, 'members', 'add', ...flags);
  }

  async #startEmpty(member: Member): Promise<void> {
    const data = join(member.dataDir, 'member');
    if (existsSync(data)) renameSync(data, `${member.dataDir}.old`);
    const flags = (this.#deployment === 'kubeadm' ? readManifestFlags : readFlags)(this.#settings);
    if (this.#deployment === 'systemd') {
      Object.assign(member.variables, readVariables(this.#settings));
      for (const name of Object.keys(flags)) delete member.flags[name];
    } else Object.assign(member.flags, flags);
    await member.start();
  }

  #actions(): Actions {
    const member = this.#member;
    const saveData = async () => {
      await member.stop();
      if (existsSync(member.dataDir)) cpSync(member.dataDir, this.copy, { recursive: true });
    };
    return {
      'keep-data': () => {},
      'save-data': saveData,
      'stop-member': saveData,
      'save-sides': () => this.#backUp([member]),
      'start-member': () => member.start(),
      'find-quorum': async (): Promise<Next> => {
        const { stdout } = await this.#on(this.#others, 'doctor', '--json');
        const { findings, error } = JSON.parse(stdout) as {
          findings: { id: string }[];
          error?: object;
        };
        this.#diagnosis = stdout;
        const isUnsafe = error || findings.some(({ id }) => /no-quorum|diverged/.test(id));
        return isUnsafe ? 'use the last resort' : undefined;
      },
      'save-backup': () => this.#backUp(this.#others),
      'remove-member': async () => {
        await this.#must(this.#others, 'members', 'remove', member.name, '--yes');
      },
      'add-member': () => this.#add(member, this.#others),
      'start-empty': () => this.#startEmpty(member),
      'promote-member': async () => {
        await this.#must(this.#others, 'members', 'promote', member.name);
      },
      // The caller checks the members and their data, which is quicker than another sample by doctor.
      verify: () => {},
    };
  }

  async #backUp(members: Member[]): Promise<void> {
    await this.#must(members, 'backup', '--to', join(this.#lab.dir, `backups-${members[0]?.name}`));
  }

  #on(members: Member[], ...args: string[]): Promise<Ran> {
    const endpoints = members.map(({ clientUrl }) => clientUrl).join();
    return raftdeck(this.#lab, ...args, '--endpoints', endpoints);
  }

  async #must(members: Member[], ...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await this.#on(members, ...args);
    if (code !== 0) throw new Error(`raftdeck ${args.join(' ')} exited with ${code}: ${stderr}`);
    return stdout;
  }
}
