// The checks of a drill of a stored backup: is it recent, has everything arrived, can the stack be used.
import { isSubstituted } from '../../../lab/named/stand-ins.ts';
import { advised, withCause } from '../../../model/advised-text.ts';
import type { CheckKind } from '../../../model/check-kinds.ts';
import type { Check, Observation } from '../../../model/check.ts';
import { NEWEST_FILE } from '../../../sources/age.ts';
import { formatAge, formatSeconds } from '../../../support/clock.ts';
import { count } from '../../../support/count.ts';
import { nameOf } from '../../../project/compose/names.ts';
import { servicesOf, type Session } from '../../deploy/session.ts';
import type { Answered } from '../expect/ask.ts';
import { describeAbsent } from '../expect/in-parts.ts';
import { adviseExpectation } from '../expect/proposal.ts';
import type { Question, Reply } from '../expect/question.ts';
import { describeMissing } from '../../locate/origins/missing-entries.ts';
import type { Arrived } from '../../restore/files.ts';
import type { RestoredEntry } from '../../restore/restored-data.ts';
import { findBreaking, USE_COMPOSE } from '../../../project/compose/swarm-changes.ts';
import { unlessEmptyInProduction } from './empty-in-production.ts';
import { provenByManifest } from './matches-production.ts';
import { mayExplain } from './may-explain.ts';
import type { CheckContext, RestoredStacks } from './restored.ts';

export function checksOfRestore(restored: RestoredStacks, { hidesFileNames }: Naming = {}): Check[] {
  const { drill, found, data } = restored;
  const entries = [...data.entries];
  return [
    ...(drill.rpo === undefined || found.at !== undefined ? [] : [isRecent(found, drill.rpo)]),
    ...entries.flatMap((entry) => allHasArrived(entry, restored, { hidesFileNames })),
    ...entries.flatMap((entry) => dumpIsLoaded(entry, restored)),
    ...entries.flatMap(dumpLoadsWithoutWarning),
    ...entries.flatMap(toolHasRestored),
  ];
}

export const checksOfAnswers = (restored: RestoredStacks): Check[] =>
  restored.answers.length === 0
    ? [nothingExpected(restored)]
    : restored.answers.map((one) => answersAsExpected(one, restored));

type Naming = Pick<CheckContext, 'hidesFileNames'>;
type Named = readonly [name: string, entry: RestoredEntry];

function allHasArrived([name, entry]: Named, restored: RestoredStacks, naming: Naming): Check[] {
  if (entry.kind !== 'files' || 'partSeconds' in entry) return [];
  const check = recorded({
    kind: 'files-arrived',
    subject: name,
    name: `${name}: ${entry.isUnlisted ? 'the archive is unpacked' : 'every file in the backup was restored'}`,
    doesNotProve: 'that production had nothing else: the backup is not compared with it',
    covers: ['volume contents'],
    observation: observeArrival(name, entry, naming),
  });
  return [entry.compared === 0 ? mayBeEmpty(check, restored, name) : check];
}

const mayBeEmpty = (check: Check, restored: RestoredStacks, name: string): Check => ({
  ...check,
  observe: async () => unlessEmptyInProduction(restored, name, await check.observe()),
});

function observeArrival(
  name: string,
  { compared, differences, isUnlisted }: Arrived,
  { hidesFileNames }: Naming,
): Observation {
  if (compared === 0)
    return { compared: 1, differences: [`${name}: the backup has no files for this restore target`] };
  const { length: mismatched } = differences;
  if (hidesFileNames && mismatched > 0)
    return {
      compared,
      mismatched,
      differences: [`${name}: ${mismatched} of ${compared} files do not match the backup's listing`],
    };
  if (!isUnlisted)
    return {
      compared,
      differences: differences.map((difference) => `${name}: ${difference}`),
      ...(mismatched === 0 && { detail: `${compared} files and directories match the backup's listing` }),
    };
  const detail = `${count(compared, 'entry', 'entries')}, without an error`;
  return { compared: 1, differences: [], detail };
}

function dumpIsLoaded([name, entry]: Named, restored: RestoredStacks): Check[] {
  if (entry.kind !== 'dump') return [];
  const { tables, rows, uncounted, unproven = uncounted } = entry;
  const check = recorded({
    kind: 'dump-loaded',
    subject: name,
    name: `${name}: the dump restores the data`,
    doesNotProve: 'that the dump has all that production had: it is not compared with it',
    covers: ['database rows', 'database roles'],
    observation:
      unproven !== undefined && (rows > 0 || uncounted !== undefined)
        ? { unproven }
        : {
            compared: tables,
            differences: rows > 0 ? [] : [`${name}: the dump has ${count(tables, 'table')}, but no rows`],
            detail: `${rows > 0 ? '' : 'the dump has '}${count(tables, 'table')} with ${count(rows, 'row')}`,
          },
  });
  return [mayBeEmpty(check, restored, name)];
}

function dumpLoadsWithoutWarning([name, entry]: Named): Check[] {
  if (entry.kind !== 'dump') return [];
  const { warnings } = entry;
  const check = recorded({
    kind: 'dump-without-warning',
    subject: name,
    name: `${name}: the dump loads without a warning`,
    required: false,
    doesNotProve: 'that each value is as production had it',
    covers: [],
    observation:
      warnings.length > 0
        ? { unproven: warnings.join('; ') }
        : { compared: 1, differences: [], detail: 'no warning' },
  });
  return [check];
}

function toolHasRestored([name, entry]: Named): Check[] {
  if (entry.kind !== 'load') return [];
  const { program, seconds } = entry;
  const check = recorded({
    kind: 'tool-restored',
    subject: name,
    name: `${name}: the restore tool succeeded`,
    doesNotProve: 'that any data was restored: a tool may restore nothing, and still succeed',
    covers: [],
    observation: {
      compared: 1,
      differences: [],
      detail: `${program} ended without an error after ${formatSeconds(seconds)}`,
    },
  });
  return [check];
}

type Recorded = Pick<Check, 'name' | 'subject' | 'claim' | 'doesNotProve' | 'covers'> & {
  readonly kind: CheckKind;
  /** Default true. */
  readonly required?: boolean;
  readonly observation: Observation;
};

/** Returns a check of what was seen while the stack was restored. */
const recorded = ({ observation, ...rest }: Recorded): Check => ({
  required: true,
  ...rest,
  observe: async () => observation,
});

function isRecent({ stored, swarm }: RestoredStacks['found'], rpo: number): Check {
  const now = Date.now();
  const files = [
    ...stored.map(({ target, item }) => ({
      name: target.name,
      path: item.path,
      at: item.changedAt,
      by: item.datedBy === NEWEST_FILE ? ` (judging by ${NEWEST_FILE})` : '',
    })),
    ...(swarm
      ? [{ name: 'swarm', path: swarm.item.path, at: new Date(swarm.manifest.createdAt), by: '' }]
      : []),
  ];
  const differences = files.flatMap(({ name, path, at, by }) => {
    const age = (now - Number(at)) / 1000;
    return age <= rpo
      ? []
      : [`${name}: ${path} is ${formatSeconds(age)} old${by}, but the RPO is ${formatAge(rpo)}`];
  });
  const oldest = Math.max(0, ...files.map(({ at }) => (now - Number(at)) / 1000));
  return recorded({
    kind: 'backup-recent',
    name: 'the backup is recent',
    doesNotProve: 'that it was taken on time every night',
    covers: [],
    observation: {
      compared: files.length,
      differences,
      excluded: stored.flatMap(({ item }) => item.doubts.map((what) => ({ what, count: 1 }))),
      detail:
        differences.join('; ') ||
        `the oldest part is ${formatSeconds(oldest)} old, and the RPO is ${formatAge(rpo)}`,
    },
  });
}

function answersAsExpected({ question, reply }: Answered, { session, targets }: RestoredStacks): Check {
  // Another version of a database may not start with the user's files: that says nothing about the backup.
  const replaced =
    reply.missing === 'service' &&
    servicesOf(session)
      .filter(({ fullName }) => question.services.some((one) => one.fullName === fullName))
      .find(({ image }) => isSubstituted(image, session.swarm.lab.images));
  const detail = describeReply(question, reply, session.stacks);
  // Why a service does not run is the whole reason, whatever it was asked.
  const difference =
    reply.missing === 'service' ? detail : `failed expectation: ${question.claim}; ${detail}`;
  const { missingEntries = [] } = session;
  const mayLack = !reply.holds && mayExplain(missingEntries, question, targets);
  const asked = question.services.map(({ fullName }) => fullName);
  // A page that is not found, or a wrong number, is about the data.
  const isBroken = !reply.holds && (reply.missing !== undefined || reply.isServerError === true);
  const change = isBroken && findBreaking(session.stacks, asked);
  const seen = reply.missing === 'service' ? detail : reply.found;
  const [unproven] = [
    reply.unasked !== undefined && `${seen}; ${reply.unasked}`,
    change && advised(withCause(seen, change.reason), USE_COMPOSE),
    replaced && blameSubstitute(seen, replaced.image),
    mayLack && `${seen}; ${describeMissing(missingEntries)}`,
    !reply.holds && question.mayNeed && `${seen}; ${describeAbsent(question.mayNeed)}`,
  ].filter((one) => typeof one === 'string');
  return recorded({
    kind: 'expectation',
    subject: question.name,
    name: question.name,
    claim: question.claim,
    doesNotProve: 'anything that the expectation does not ask',
    covers: [],
    observation:
      unproven === undefined
        ? { compared: 1, differences: reply.holds ? [] : [difference], detail }
        : { unproven },
  });
}

const blameSubstitute = (finding: string, image: string): string =>
  advised(
    withCause(finding, `the service ran a substitute image, because ${image} could not be pulled`),
    `Make the image ${image} available on this machine, and run the drill again. If the error remains with that image, look for missing or damaged data in the backup`,
  );

/** If the question asks several services, the error that follows names the one that is not ready. */
function describeNotReady({ services: [service, ...others] }: Question, stacks: Session['stacks']): string {
  return `${service && others.length === 0 ? `service "${nameOf(service, stacks)}"` : 'a service'} is not ready`;
}

function describeReply(
  question: Question,
  { holds, found, missing }: Reply,
  stacks: Session['stacks'],
): string {
  if (missing === 'service') return `${describeNotReady(question, stacks)}: ${found}`;
  return holds || missing !== undefined ? found : `got ${found}`;
}

const nothingExpected = (restored: RestoredStacks): Check => ({
  kind: 'something-expected',
  name: 'the stack can be used',
  required: true,
  doesNotProve: 'that a service can use its data: only an expectation tests that',
  covers: [],
  observe: async () =>
    (await provenByManifest(restored)) ?? {
      unproven: advised(
        'the drill has no expectation that tests the restored application',
        adviseExpectation(servicesOf(restored.session)),
      ),
    },
});
