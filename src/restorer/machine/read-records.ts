// Reads what earlier restores have recorded on a machine.
import { posix } from 'node:path';
import { upgradeRecord } from '../../formats/restore/record.ts';
import { ignoreNotFound } from '../../lab/engine/errors.ts';
import { execInContainer } from '../../lab/engine/process.ts';
import { usage } from '../../support/errors.ts';
import { parseLoosely } from '../../support/parse-loosely.ts';
import { commandLine } from '../../support/program/shell.ts';
import { stampOf } from '../../swarm-backup/intent-log.ts';
import { HOST } from './helper.ts';
import { BOOT } from './look.ts';
import { dockerOn, type Machine } from './machine.ts';
import { type Filled, helperName, newRecord, RECORD_FILE, RestoreRecord, stateDirectory } from './record.ts';
import { hasPath, runScript } from './run-script.ts';

export interface FoundRecord extends RestoreRecord {
  /** Whatever happened later was not done by that restore. In seconds since 1970, by the clock of the machine. */
  readonly endedAt: number;
  /** Whether the application that it has started has run for so long that it counts as production. */
  readonly isInProduction: boolean;
}

export interface Records {
  /** Undefined if this project has no unfinished restore. */
  readonly unfinished: FoundRecord | undefined;
  /** Whether the last restore of this project has finished, and was not rolled back. */
  readonly isDone: boolean;
  /** By project, all unfinished restores in the state directory. */
  readonly all: ReadonlyMap<string, FoundRecord>;
  /** By source, what that restore or one of another project has last filled since the machine started. */
  readonly filled: ReadonlyMap<string, Filled & { readonly subject: string }>;
  /** What the last restore of this project has filled, even if it has finished. */
  readonly lastFilled: RestoreRecord['filled'];
  readonly lastPurpose: RestoreRecord['purpose'];
}

/** In seconds: the programs of a killed restore write what they have read already. */
const TO_END = 10;
/** In seconds. */
const UNTIL_PRODUCTION = 3600;

const READ = `cd "$1"; echo "$(date +%s) $(cat ${BOOT})"
for file in */${RECORD_FILE}; do [ ! -e "$file" ] || printf '%s %s %s\\n' "\${file%/*}" "$(stat --format=%Y "$file")" "$(cat "$file")"; done`;

/** @throws DrillError `usage` for a record of this project that can't be read */
export async function readRecords(machine: Machine): Promise<Records> {
  const { now, boot, files } = parse(await printRecords(machine));
  const records = files.map((file) => ({ ...file, record: RestoreRecord.safeParse(file.stored).data }));
  const own = records.find(({ subject }) => subject === machine.subject);
  if (own && !own.record)
    throw unreadable(machine, commandLine(['sudo', 'rm', posix.join(stateDirectory(machine), RECORD_FILE)]));
  const filled = records
    .filter((one) => one !== own || one.record?.stage !== 'done')
    .flatMap(({ subject, record }) =>
      Object.entries(record?.filled ?? {}).map(([source, one]) => [source, { ...one, subject }] as const),
    )
    .filter(([, one]) => one.boot === boot)
    .sort(([, a], [, b]) => a.at - b.at);
  const all = new Map<string, FoundRecord>();
  for (const { subject, record, touchedAt } of records) {
    if (!record || record.stage === 'done') continue;
    const isInProduction = record.stage === 'starting' && now - record.startedAt > UNTIL_PRODUCTION;
    all.set(subject, { ...record, endedAt: touchedAt + TO_END, isInProduction });
  }
  return {
    unfinished: all.get(machine.subject) ?? (await readFromVolume(machine)),
    isDone: own?.record?.stage === 'done',
    all,
    filled: new Map(filled),
    lastFilled: own?.record?.filled ?? {},
    lastPurpose: own?.record?.purpose,
  };
}

function printRecords(machine: Machine): Promise<string> {
  const directory = posix.dirname(stateDirectory(machine));
  // While the helper runs, no other container has to start.
  return execInContainer(machine.engine, helperName(machine), [
    'sh',
    '-ec',
    READ,
    'sh',
    HOST + directory,
  ]).catch(async () =>
    (await hasPath(machine, directory)) ? print(machine, { '/records': directory }) : '',
  );
}

const print = (machine: Machine, reads: Readonly<Record<string, string>>): Promise<string> =>
  runScript(machine, {
    purpose: 'read the records of earlier restores',
    text: READ,
    args: ['/records'],
    reads,
  });

function parse(printed: string) {
  const [first = '', ...lines] = printed.trimEnd().split('\n');
  const [now, boot] = first.split(' ');
  const files = lines.map((line) => {
    const [subject = '', touchedAt, ...json] = line.split(' ');
    return { subject, touchedAt: Number(touchedAt), stored: parseLoosely(json.join(' ')) };
  });
  return { now: Number(now), boot, files };
}

async function readFromVolume(machine: Machine): Promise<FoundRecord | undefined> {
  const volume = helperName(machine);
  if (!(await ignoreNotFound(machine.engine.volumes.inspect(volume)))) return undefined;
  const [file] = parse(await print(machine, { '/records/volume': volume })).files;
  if (!file) return undefined;
  const record = upgradeRecord(file.stored, stampOf(new Date(file.touchedAt * 1000).toISOString()));
  if (!record) throw unreadable(machine, dockerOn(machine, 'volume', 'rm', volume));
  return { ...newRecord(), ...record, endedAt: 0, isInProduction: record.pending.length === 0 };
}

const unreadable = ({ name }: Machine, removal: string): Error =>
  usage(
    `${name}: the record of an unfinished restore is damaged, or was written by a newer version of swarm-drill`,
    `Continue with the swarm-drill version that started the restore. Or delete the record with \`${removal}\` on ${name}: the next restore then treats the partly restored data as existing data, and replaces that data only with --set-aside.`,
  );
