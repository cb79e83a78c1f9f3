// Writes the rollback script before an attempt changes anything, and tells the owner afterwards what was set aside.
import { mkdir, mkdtemp, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { findLayerImage } from '../../formats/restore/saved-images.ts';
import { execInContainer } from '../../lab/engine/process.ts';
import { commandLine } from '../../support/program/shell.ts';
import { createFile, replaceAtomically } from '../../support/write-file.ts';
import { listMoves } from '../aside/move-data.ts';
import { type Helper, HOST } from '../machine/helper.ts';
import { stateDirectory } from '../machine/record.ts';
import type { Task } from '../plan/missing-nodes.ts';
import { describeDatabases } from '../plan/other-databases.ts';
import { describePlace } from '../plan/places.ts';
import type { RestorePlan } from '../plan/plan.ts';
import { defaultAttempt, rollbackScript } from './script.ts';

/** All attempts of one restore write the same file. @returns its path; undefined for a first attempt on an empty machine */
export async function writeRollback(
  plan: RestorePlan,
  helpers: readonly Helper[],
  reports: string,
): Promise<string | undefined> {
  const [first, ...later] = helpers[0]?.record.attempts ?? [];
  if (!first || (!first.foundData && later.length === 0)) return undefined;
  const script = await rollbackScript(plan, helpers);
  const writeTo = async (directory: string): Promise<string> => {
    const path = resolve(directory, `rollback-${plan.request.name}-${first.id}.sh`);
    await mkdir(directory, { recursive: true });
    await replaceAtomically(path, (temporary) => createFile(temporary, script, 0o755));
    return path;
  };
  await Promise.all(helpers.map(keepTools));
  // A restore must not depend on the reports.
  return writeTo(join(reports, 'restores')).catch(async () =>
    writeTo(await mkdtemp(join(tmpdir(), 'rollback-'))),
  );
}

/** The script needs the helper's image. After a prune, it makes another from a copy of Python, and so needs no registry. */
async function keepTools({ machine, id, image }: Helper): Promise<void> {
  await machine.images.leave(image);
  const copy = await readFile(join(import.meta.dirname, 'copy-python.sh'), 'utf8');
  const argv = ['bash', '-c', copy, 'bash', `${HOST}${stateDirectory(machine)}/python`];
  // A full disk must not stop the restore here. The script can still pull an image.
  await execInContainer(machine.engine, id, argv).catch(() => undefined);
}

/** Never fails: the engine may be what has stopped the restore. */
export async function describeAside(
  plan: RestorePlan,
  helpers: readonly Helper[],
  script: string | undefined,
): Promise<Task[]> {
  const lines = await Promise.all(
    helpers.map(async (helper) => {
      const where = helpers.length > 1 ? ` on ${helper.machine.name}` : '';
      const listed = await listAside(helper).catch(() =>
        helper.record.attempts.some(({ foundData }) => foundData)
          ? [
              `# Could not list it: look in ${stateDirectory(helper.machine)}, and for *.aside-* next to the bind mounts`,
            ]
          : [],
      );
      return listed.map((line) => line + where);
    }),
  );
  const text = 'This data was set aside. Remove it when you need neither it nor the rollback any more:';
  return [
    ...describeOffline(helpers),
    ...(lines.flat().length > 0 ? [{ text, commands: lines.flat() }] : []),
    ...(script === undefined ? [] : describeRollback(plan, helpers[0] as Helper, script)),
  ];
}

/** Every machine records the same databases. */
const describeOffline = ([helper]: readonly Helper[]): Task[] =>
  (helper?.record.attempts ?? [])
    .flatMap(({ otherDatabases = {} }) => Object.entries(otherDatabases))
    .map(([service, names]) => ({
      text: `Service ${service} had ${describeDatabases(names)} that the backup lacks. The data that was set aside may be the only copy, so keep it until you have loaded what you need from it.`,
      commands: [],
    }));

async function listAside(helper: Helper): Promise<string[]> {
  const { machine, record } = helper;
  const [moves, images] = await Promise.all([listMoves(helper), machine.engine.images.list()]);
  const tags = images.flatMap(({ RepoTags }) => RepoTags ?? []);
  const containers = record.attempts.flatMap((attempt) =>
    attempt.containers.map((one) => ({ ...one, attempt })),
  );
  const mounts = new Map(
    containers.flatMap(({ name, unnamed }) =>
      Object.entries(unnamed).map(([path, volume]) => [volume, `${path} of ${name}`]),
    ),
  );
  const originOf = (name: string): string =>
    mounts.get(name) ?? (/[/ ]/.test(name) ? name : describePlace({ source: name }));
  // The owner has to tell the original data from the leftovers of an attempt.
  const describeAttempt = (id: string): string => {
    const number = record.attempts.findIndex((one) => one.id === id) + 1;
    return number > 0 && record.attempts.length > 1 ? `, before attempt ${number}` : '';
  };
  return [
    ...moves.map(
      ({ name, to, attempt }) => `${commandLine([to])}  # from ${originOf(name)}${describeAttempt(attempt)}`,
    ),
    ...containers.flatMap(({ name, attempt }) => {
      const image = findLayerImage(tags, name, attempt.id);
      return image ? `${image}  # an image with what ${name} wrote outside of its mounts` : [];
    }),
  ];
}

function describeRollback({ survey }: RestorePlan, { record: { attempts } }: Helper, script: string): Task[] {
  const usual = defaultAttempt(attempts);
  const shares = survey.machines.flatMap(({ places }) =>
    places.filter(({ isShare, contents }) => isShare || contents?.isShare),
  );
  const except = shares.length > 0 ? `, except on shares (${shares.map(describePlace).join(', ')})` : '';
  const later =
    attempts.length - 1 > usual
      ? ` For the state before this attempt instead, add the argument ${attempts.length}.`
      : '';
  const before =
    attempts.length > 1
      ? ` from before attempt ${usual + 1} of ${attempts.length} (${attempts[usual]?.id})`
      : '';
  return [
    {
      text: `Only if you want the old state back${before}, run the rollback.${later} It sets aside the restored data and all that was written since${except}:`,
      commands: [commandLine(['bash', script])],
    },
  ];
}
