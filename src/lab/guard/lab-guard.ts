// Stops a drill whose lab can no longer be trusted: a disk is about to fill up, the kernel has killed a process for memory, or
// somebody else has ended one of its containers. Whatever fails after that says nothing about the backup.
import { setImmediate } from 'node:timers/promises';
import { orTimedOut } from '../../support/abort.ts';
import { seconds } from '../../support/clock.ts';
import { type DrillError, labFailure } from '../../support/errors.ts';
import { pollEvery } from '../../support/poll.ts';
import { placesHere } from '../../support/space/places.ts';
import { type LeastSpace, SpaceGuard } from '../../support/space/space-guard.ts';
import { clientAt, connect } from '../engine/connect.ts';
import type { Labels } from '../engine/api.ts';
import type { Engine } from '../engine/engine.ts';
import { followForeignStops } from '../engine/foreign-stops.ts';
import type { LabFacts } from '../lab.ts';
import { DRILL_LABEL, PART_LABEL, ROLE_LABEL, RUN_LABEL } from '../labels.ts';
import { openEnginePlaces } from './engine-places.ts';
import { KillSwitches } from './kill-switches.ts';
import { MemoryKills } from './memory-kills.ts';

/** An engine that takes longer has its own error. */
const LOOK_LIMIT = seconds(10);
/** Between two looks for new nodes. None starts a service sooner. */
const NEW_NODES_MS = 500;
/** Between two looks for processes that were killed for memory. */
const KILLS_MS = 250;

/** What the guard needs of a `Site`. */
interface Site {
  readonly labels: Labels;
  readonly helper: string;
}

export interface Guard extends Disposable {
  /** Is aborted with the reason, a DrillError that blames the lab. */
  readonly signal: AbortSignal;
  /** Whether the drill was stopped for lack of disk space. Its containers are killed then, and none may be kept. */
  readonly isOutOfSpace: boolean;
  /** Observes the lab now, so that `signal` is up to date. Call it before the backup is blamed for anything. */
  look(): Promise<void>;
  /** Also watches the containers of this site, and the disks of its engine. */
  watch(site: Site): Promise<void>;
  /** @throws DrillError `disk-full` if this does not fit on the disks of the nodes */
  require(space: LeastSpace): Promise<void>;
}

export class LabGuard implements Guard {
  isOutOfSpace = false;
  readonly #lab: LabFacts;
  readonly #engine: Engine;
  readonly #stopping = new AbortController();
  readonly #space = new SpaceGuard((error) => this.#stopWriters(error));
  readonly #switches: KillSwitches;
  readonly #kills: MemoryKills | undefined;
  readonly #opened: Disposable[] = [this.#space];
  /** For each site, the labels of its containers. */
  readonly #sites: string[][] = [];

  private constructor(lab: LabFacts) {
    this.#lab = lab;
    this.#engine = connect(lab.host);
    this.#switches = new KillSwitches(this.#engine);
    const install = async (): Promise<void> => {
      if (this.#space.isTight) await this.#forEach((id) => this.#switches.install(id), ROLE_LABEL);
    };
    this.#opened.push(this.#switches, pollEvery(NEW_NODES_MS, install));
    this.#kills = lab.limits && new MemoryKills(lab.limits);
    if (this.#kills)
      this.#opened.push(
        this.#kills,
        pollEvery(KILLS_MS, async () => this.#lookForKills()),
      );
  }

  /** @param reports the drill's report directory */
  static async open(lab: LabFacts, reports: string): Promise<Guard> {
    const guard = new LabGuard(lab);
    await guard.#space.watch(await placesHere({ isEmbedded: lab.kind === 'embedded', reports }));
    return guard;
  }

  get signal(): AbortSignal {
    return this.#stopping.signal;
  }

  async watch(site: Site): Promise<void> {
    const labels = [RUN_LABEL, DRILL_LABEL].map((key) => `${key}=${site.labels[key]}`);
    const isFirst = this.#sites.push(labels) === 1;
    this.#opened.push(
      await followForeignStops(clientAt(this.#lab.host), [...labels, PART_LABEL], (of) =>
        this.#stopping.abort(vanished(of[PART_LABEL] ?? '')),
      ),
    );
    if (!isFirst || this.#lab.kind === 'embedded') return;
    const measured = await openEnginePlaces(this.#engine, this.#lab, site.helper);
    this.#opened.push(measured);
    await this.#space.watch(measured.places);
  }

  async require(space: LeastSpace): Promise<void> {
    await this.#space.require(space).catch((error: unknown) => {
      this.isOutOfSpace = true;
      throw error;
    });
  }

  async look(): Promise<void> {
    this.#lookForKills();
    // The engine locks a container from its kill until the event is sent, so the event is on its way when `inspect` answers.
    const look = () =>
      Promise.all([this.#space.look(), this.#forEach((id) => this.#engine.containers.inspect(id))]);
    await orTimedOut(LOOK_LIMIT, look).catch(() => undefined);
    await setImmediate();
  }

  [Symbol.dispose](): void {
    for (const one of this.#opened.splice(0)) one[Symbol.dispose]();
  }

  #lookForKills(): void {
    const error = this.#kills?.find();
    if (error) this.#stopping.abort(error);
  }

  /** A server or an application goes on writing after the drill has stopped sending. */
  #stopWriters(error: DrillError): void {
    this.isOutOfSpace = true;
    this.#switches.press();
    void this.#forEach((id) => this.#engine.containers.kill(id));
    this.#stopping.abort(error);
  }

  /** Of the running containers with this label. Never rejects: one may end meanwhile. */
  async #forEach(call: (id: string) => Promise<unknown>, only = PART_LABEL): Promise<void> {
    await Promise.allSettled(
      this.#sites.map(async (labels) => {
        const containers = await this.#engine.containers.list({ filters: { label: [...labels, only] } });
        await Promise.allSettled(containers.map(({ Id }) => call(Id)));
      }),
    );
  }
}

const vanished = (part: string): DrillError =>
  labFailure(`the lab's container ${part} was stopped or removed from outside the drill`, {
    code: 'lab-container-gone',
    hint: 'Make clean-up jobs on this engine skip containers with the label swarm-drill.run, and run the drill again. This result says nothing about the backup.',
  });
