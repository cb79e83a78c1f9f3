// Keeps a server from archiving into production's repository, unless the restore replaces production.
import { PassThrough } from 'node:stream';
import type { Start } from '../../databases/archiving.ts';
import { givenDataDirectory } from '../../databases/common/server-folder.ts';
import { runBeforeStart } from '../../pipeline/restore/load/before-start.ts';
import { homeOf, type Session } from '../../pipeline/deploy/session.ts';
import { minutes } from '../../support/clock.ts';
import { labFailure, reasonOf } from '../../support/errors.ts';
import { scaled } from '../../support/timeout-scale.ts';
import { step } from '../../support/trace.ts';
import { type Archiver, listArchivers, purposeOf, STATE_PURPOSE } from '../plan/archiving.ts';
import { allServices } from '../plan/request.ts';
import type { RestorePlan } from '../plan/plan.ts';
import type { OwnStart, RealDeployment } from './real-deployment.ts';

const SILENCE = minutes(2);

/**
 * 1. A trial deploys its servers with archiving switched off in their commands.
 * 2. Before a server first starts, a trial also switches it off in the data, where that outlasts `docker compose up`. Without a purpose, the
 *    restore reads the settings in the image and the restored files, and stops if the server would archive.
 * 3. A server that has loaded a dump has its data only afterwards, so a trial repeats that step at the end.
 */
export function guardArchiving(
  plan: RestorePlan,
  deployment: RealDeployment,
  session: Session,
): RealDeployment {
  const purpose = purposeOf(plan);
  if (purpose === 'replacement') return deployment;
  const archivers = listArchivers(plan.request);
  const inCommand = new Set<Archiver>();
  const inData = new Set<Archiver>();
  const started = new Set<Archiver>();

  const turnOffInData = async (one: Archiver): Promise<void> => {
    if (
      purpose === 'trial' &&
      !inData.has(one) &&
      (await runIn(session, one, one.archiving.turnOffInData)) !== ''
    )
      inData.add(one);
  };
  const beforeStart = async (one: Archiver): Promise<void> => {
    await turnOffInData(one);
    if (started.has(one)) return;
    started.add(one);
    const isOff = inCommand.has(one) || inData.has(one);
    if (!isOff && (plan.archiving.includes(one.service) || (await archives(session, one))))
      throw purpose === 'trial' ? cannotTurnOff(one) : needsPurpose(one);
  };
  return {
    ...deployment,
    async deploy(values, lacking) {
      const differences = await deployment.deploy(values, lacking);
      for (const one of purpose === 'trial' ? archivers : [])
        await deployment.changeStart(one.service, async (own) => {
          const start = one.archiving.turnOff(await completeStart(session, one, own));
          if (start) inCommand.add(one);
          return start;
        });
      return differences;
    },
    async release(limit, names) {
      const starting = archivers.filter((one) => names === undefined || startsWith(plan, one, names));
      await Promise.all(starting.map(beforeStart));
      await deployment.release(limit, names);
    },
    async settle() {
      await Promise.all(archivers.map(turnOffInData));
      await deployment.settle();
    },
  };
}

/** Whether it is one of these services, or Compose starts it before one of them. */
const startsWith = (
  { request }: RestorePlan,
  { service: { fullName } }: Archiver,
  names: readonly string[],
): boolean =>
  allServices(request)
    .filter((one) => names.includes(one.fullName))
    .flatMap((one) => [one, ...(one.inProject?.startsAfter ?? [])])
    .some((one) => one.fullName === fullName);

/** As in Docker, an entrypoint of the service also drops the command of the image. */
async function completeStart(
  session: Session,
  { service }: Archiver,
  { entrypoint, command }: OwnStart,
): Promise<Start> {
  const { Config } = await homeOf(session, [service.fullName]).engine.images.inspect(service.image);
  const wordsOf = (words: string | readonly string[] | null | undefined): string[] => [words ?? []].flat();
  return {
    entrypoint: entrypoint ?? wordsOf(Config.Entrypoint),
    command: command ?? (entrypoint ? [] : wordsOf(Config.Cmd)),
  };
}

/** Reads the command of the image, the files that the commands name, and what the service mounts. */
async function archives(session: Session, one: Archiver): Promise<boolean> {
  const { service, archiving } = one;
  const ofImage = Object.values(await completeStart(session, one, {}))
    .flat()
    .join(' ');
  const paths = [
    ...(`${service.run} ${ofImage}`.match(/\/[\w./-]+/g) ?? []),
    ...[...service.mounts, ...service.objectMounts].map(({ target }) => target),
  ];
  const settings = await runIn(session, one, archiving.printSettings, paths);
  return archiving.isSetIn(`${service.run === '' ? ofImage : ''}\n${settings}`);
}

const runIn = (
  session: Session,
  { service }: Archiver,
  script: string,
  args: readonly string[] = [],
): Promise<string> =>
  step(`look at the archiving of ${service.name}`, () =>
    runBeforeStart(
      session,
      service,
      {
        program: 'sh',
        argv: ['sh', '-c', script, 'sh', ...args],
        env: { GIVEN: givenDataDirectory(service) },
      },
      { input: new PassThrough().end(), silence: scaled(SILENCE) },
    ).catch((cause: unknown) => {
      throw labFailure(
        `could not read or change the archive settings of ${service.name}: ${reasonOf(cause)}`,
        {
          code: 'script-failed',
          hint: 'If this machine takes the place of production, add --replace-production, which skips this step.',
        },
      );
    }),
  );

const needsPurpose = ({ service, archiving }: Archiver): Error =>
  labFailure(
    `${service.name} ${archiving.words.archives} into production's repository, so it was not started`,
    {
      code: 'needs-purpose',
      hint: STATE_PURPOSE,
    },
  );

const cannotTurnOff = ({ service, archiving: { words } }: Archiver): Error =>
  labFailure(
    `${service.name} ${words.archives}, and its command takes no option that switches this off, so it was not started`,
    {
      code: 'archiving-stays-on',
      hint: `For the trial, pass ${words.off} to the server in the command of ${service.name}, and remove the archive settings from its own files.`,
    },
  );
