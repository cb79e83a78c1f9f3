// The container that stands for a running restore on a machine. Its name keeps a second restore away, it writes the record, and it ends with
// the connection to this process.
import { randomUUID } from 'node:crypto';
import { ignoreNotFound, isConflict } from '../../lab/engine/errors.ts';
import { execInContainer } from '../../lab/engine/process.ts';
import { OWNER_LABEL, ownerIsAlive, ownerOf, TOOL_LABEL } from '../../lab/labels.ts';
import { removeTool } from '../../lab/tool-container.ts';
import { labFailure } from '../../support/errors.ts';
import { waitUntil } from '../../support/poll.ts';
import { startHostContainer } from './host-container.ts';
import { dockerOn, type Machine, RESTORE_LABEL } from './machine.ts';
import { BOOT } from './look.ts';
import {
  type Filled,
  helperName,
  newRecord,
  RECORD_FILE,
  type RestoreRecord,
  stateDirectory,
} from './record.ts';

/** Where the helper mounts the file system of the machine. A rename needs both paths in one mount. */
export const HOST = '/host';
const STATE = '/state';
const RECORD = `${STATE}/${RECORD_FILE}`;

/** Touches the record each second, once this restore has written it: its time then tells when the restore has ended. */
const LIVE = `while read -r -t 1; [ $? -gt 128 ]; do grep -qsF "$0" ${RECORD} && touch -c ${RECORD}; done`;

/** The input of a killed process ends early. */
const WRITE = `chmod 700 ${STATE}; cat >"$0.new"; [ "$(stat --format=%s "$0.new")" = "$1" ]; sync "$0.new"; mv "$0.new" "$0"; sync ${STATE}`;

export class Helper {
  readonly machine: Machine;
  /** Its container sees the processes of the machine, and its files below `HOST`. */
  readonly id: string;
  /** The image with the tools. */
  readonly image: string;
  readonly #token: string;
  #record = newRecord();
  #written: Promise<unknown> = Promise.resolve();

  private constructor(machine: Machine, id: string, image: string, token: string) {
    this.machine = machine;
    this.id = id;
    this.image = image;
    this.#token = token;
  }

  /** Also removes the helpers and tools that a killed restore has left. @throws DrillError `busy` */
  static async start(machine: Machine, image: string): Promise<Helper> {
    const { engine } = machine;
    const [name, token] = [helperName(machine), randomUUID()];
    const left = await requireAlone(machine);
    if (left !== undefined) await removeOwn(machine, (id) => id === left);
    const id = await startHostContainer(
      engine,
      { image, argv: ['bash', '-c', LIVE, token], volumes: { [stateDirectory(machine)]: STATE, '/': HOST } },
      { name, Labels: { [TOOL_LABEL]: '', [OWNER_LABEL]: ownerOf(process.pid) } },
    ).catch((error: unknown) => {
      throw isConflict(error) ? busy(machine) : error;
    });
    await removeOwn(machine, (other) => other !== id);
    return new Helper(machine, id, image, token);
  }

  get record(): RestoreRecord {
    return this.#record;
  }

  async readClock(): Promise<Pick<Filled, 'at' | 'boot'>> {
    const argv = ['sh', '-ec', `date +%s.%N; cat ${BOOT}`];
    const [at, boot = ''] = (await execInContainer(this.machine.engine, this.id, argv)).split('\n');
    return { at: Number(at), boot };
  }

  /** Returns when the change is on the disk. */
  async write(change: Partial<RestoreRecord>): Promise<void> {
    this.#record = { ...this.#record, ...change };
    const input = Buffer.from(JSON.stringify({ writer: this.#token, ...this.#record }));
    const argv = ['sh', '-ec', WRITE, RECORD, String(input.length)];
    await (this.#written = this.#written.then(() =>
      execInContainer(this.machine.engine, this.id, argv, { input }),
    ));
  }

  /** Ends all other programs of the restore on the machine. */
  async stopTools(): Promise<void> {
    await removeOwn(this.machine, (id) => id !== this.id);
  }

  /** The record stays. */
  async stop(): Promise<void> {
    await this.stopTools();
    await removeOwn(this.machine, (id) => id === this.id);
  }
}

/** @returns the id of the helper that a killed restore has left @throws DrillError `busy` */
export async function requireAlone(machine: Machine): Promise<string | undefined> {
  const other = await ignoreNotFound(machine.engine.containers.inspect(helperName(machine)));
  if (other && ownerIsAlive(other.Config.Labels[OWNER_LABEL] ?? '')) throw busy(machine);
  return other?.Id;
}

const busy = (machine: Machine): Error =>
  labFailure(`another restore of ${machine.subject} is already running on ${machine.name}`, {
    code: 'busy',
    hint: `Wait until that restore ends. If it was started from another computer or container that has since gone down, remove its leftover container from ${machine.name}: \`${dockerOn(machine, 'rm', '--force', helperName(machine))}\`.`,
  });

const removeOwn = ({ engine, subject }: Machine, isMeant: (id: string) => boolean): Promise<true> =>
  waitUntil('the helper containers of the restore to be removed', async () => {
    const own = await engine.containers.list({
      all: true,
      filters: { label: [`${RESTORE_LABEL}=${subject}`] },
    });
    const left = own.filter(({ Id }) => isMeant(Id));
    await Promise.all(left.map(({ Id }) => removeTool(engine, Id)));
    return left.length === 0 ? { done: true } : { notYet: `${left.length} are left` };
  });
