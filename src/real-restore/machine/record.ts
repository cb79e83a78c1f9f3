// What a restore writes down on each machine before it does it, in a volume of its own: after a kill, the same command goes on from there.
import { z } from 'zod';
import { ignoreNotFound } from '../../lab/engine/errors.ts';
import type { RestoredEntry } from '../../own-backup/restore/restored-data.ts';
import { usage } from '../../support/errors.ts';
import { parseLoosely } from '../../support/parse-loosely.ts';
import { dockerOn, type Machine } from './machine.ts';
import { runScript } from './run-script.ts';
import { execInContainer } from '../../lab/engine/process.ts';
import { BOOT } from './look.ts';

/** A volume or path whose data is kept under another name. */
const Kept = z.object({
  source: z.string(),
  /** A path if it is renamed; a volume if it is copied. */
  to: z.string(),
  isDone: z.boolean(),
});
export type Kept = z.infer<typeof Kept>;

const Stopped = z.object({
  id: z.string(),
  name: z.string(),
  /** Its full name; empty for a container that the compose files don't define, which is stopped and stays. */
  service: z.string(),
  ran: z.boolean(),
  /** By path in the container, its volumes without a name. */
  unnamed: z.record(z.string(), z.string()),
});
export type Stopped = z.infer<typeof Stopped>;

const Aside = z.object({
  kept: z.array(Kept),
  stopped: z.array(Stopped),
  /** One with a shell that stays on the machine, for the way back. */
  image: z.string(),
  isDone: z.boolean(),
});
export type Aside = z.infer<typeof Aside>;

const RestoreRecord = z.object({
  version: z.literal(1),
  /**
   * - `preparing`: it has created no container of a service, and restored nothing.
   * - `filling`: what is in `places` is its own, and only database servers have started.
   * - `starting`: all data is there, and people may use it: nothing is ever removed again.
   */
  stage: z.enum(['preparing', 'filling', 'starting']),
  /** The `--at` of its command. */
  at: z.string().optional(),
  /** Volumes and paths that were empty, or set aside, before it wrote there. */
  places: z.array(z.string()),
  /** By their names in the drill file, the entries that are complete. Only the first machine has them. */
  entries: z.record(z.string(), z.object({ backup: z.string(), entry: z.custom<RestoredEntry>() })),
  /** By the full name of a service, the node that gets its data. */
  homes: z.record(z.string(), z.string()),
  aside: Aside.optional(),
  /** What restores have set aside that were given up. */
  earlier: z.array(Kept),
});
export type RestoreRecord = z.infer<typeof RestoreRecord>;

export const NEW_RECORD: RestoreRecord = {
  version: 1,
  stage: 'preparing',
  places: [],
  entries: {},
  homes: {},
  earlier: [],
};

export const RECORD_FOLDER = '/record';
export const RECORD_FILE = `${RECORD_FOLDER}/record.json`;
/** Has `BOOT` as it was when the record was written. */
export const BOOT_OF_RECORD = `${RECORD_FOLDER}/boot`;

/** Also the name of the restore's helper container. */
export const recordVolume = ({ subject }: Pick<Machine, 'subject'>): string =>
  `swarm-drill-restore-${subject}`;

export interface FoundRecord extends RestoreRecord {
  /** Whatever happened later was not done by that restore. In seconds since 1970, by the clock of the machine. */
  readonly endedAt: number;
  /** Whether the machine was started anew since: files that were complete may not have reached its disk. */
  readonly hasRebooted: boolean;
}

/** In seconds: the programs of a killed restore write what they have read already. */
const TO_END = 10;

/** Returns undefined if no restore is unfinished on the machine. @throws DrillError `usage` for a record that can't be read */
export async function readRecord(machine: Machine): Promise<FoundRecord | undefined> {
  const volume = recordVolume(machine);
  if (!(await ignoreNotFound(machine.engine.volumes.inspect(volume)))) return undefined;
  const text = `[ -e ${RECORD_FILE} ] || exit 0; stat --format=%Y ${RECORD_FILE}
[ "$(cat ${BOOT_OF_RECORD})" = "$(cat ${BOOT})" ] && echo same || echo rebooted
cat ${RECORD_FILE}`;
  // While the helper runs, no other container has to start.
  const printed = await execInContainer(machine.engine, volume, ['sh', '-ec', text]).catch(() =>
    runScript(machine, {
      purpose: 'read what the last restore has done',
      text,
      reads: { [RECORD_FOLDER]: volume },
    }),
  );
  if (printed === '') return undefined;
  const [touchedAt, boot, json = ''] = printed.split('\n');
  const { data } = RestoreRecord.safeParse(parseLoosely(json));
  if (data) return { ...data, endedAt: Number(touchedAt) + TO_END, hasRebooted: boot === 'rebooted' };
  throw usage(
    `${machine.name}: the record of an unfinished restore is damaged, or from a later version`,
    `Go on with that version. Or type \`${dockerOn(machine, 'volume', 'rm', volume)}\`: what it has restored then counts as your data.`,
  );
}
