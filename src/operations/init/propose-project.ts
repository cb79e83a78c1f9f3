// Proposes the drill for compose files of this machine, with the questions that only such a drill has: profiles, and copies of secret files.
import { dirname, join, relative } from 'node:path';
import type { StackFacts } from '../../project/compose/facts.ts';
import type { Sources } from '../../pipeline/locate/search/sources.ts';
import type { Choices } from './choices.ts';
import { proposeCopies } from './copy-entries.ts';
import { moveIntoFile, toEnvFileEntries } from './env-file-entries.ts';
import { findJobService } from './job/find-job.ts';
import { proposeJobDrill } from './job/propose-job.ts';
import { ALL_PROFILES, chooseProfiles } from './profiles.ts';
import { proposeDrill } from './propose.ts';
import type { Subject } from './read-subject.ts';

interface ProjectOptions {
  /** Absolute paths of the compose files. */
  readonly paths: readonly string[];
  /** Directory of the drill file. */
  readonly base: string;
  /** Returns undefined without `--from`. */
  readonly look: (stack: StackFacts) => Promise<Sources | undefined>;
  readonly isNamed: boolean;
  readonly mayBeProject: boolean;
  /** Set for a drill of the backup job: its scripts and services. */
  readonly job: readonly string[] | undefined;
}

/** Asks until no question is left, if somebody can be asked. */
export async function proposeForProject(
  subject: Subject,
  { paths, base, look, job, ...options }: ProjectOptions,
  choices: Choices,
) {
  const fromDrill = (path: string): string => relative(base, path);
  const envFile = subject.envFile && fromDrill(subject.envFile);
  const dotEnv = subject.envFile ?? join(dirname(subject.stack.files[0] ?? ''), '.env');
  const known = new Map<string | undefined, ReturnType<typeof examine>>();
  const examine = async (profiles: string | undefined) => {
    const { stack, variables } = (profiles && (await subject.withProfiles?.(profiles))) || subject;
    const stored = await look(stack);
    return {
      stack,
      variables,
      stored,
      copies: stored ? await proposeCopies(stack, stored, envFile, base) : [],
    };
  };
  const withProfiles = (profiles: string | undefined): ReturnType<typeof examine> => {
    const examined = known.get(profiles) ?? examine(profiles);
    known.set(profiles, examined);
    return examined;
  };
  // A profile may hold a service that can't be read, and that production does not start.
  const all =
    subject.withProfiles && (await withProfiles(ALL_PROFILES.COMPOSE_PROFILES).catch(() => undefined));
  return choices.settle(async () => {
    const profiles = all && chooseProfiles(withoutJob(all.stack, job), all.stored, choices);
    const { stack, ...found } = await withProfiles(profiles?.value);
    const values = profiles?.entry ? [profiles.entry] : [];
    const { files, variables } = moveIntoFile(subject.testEnvFiles, dotEnv, found.variables);
    const testEnvFiles = toEnvFileEntries(files, base);
    const facts = {
      ...options,
      ...found,
      files: paths.map(fromDrill),
      envFile,
      variables,
      values,
      testEnvFiles,
    };
    const proposal = await (job
      ? proposeJobDrill(stack, { ...facts, job, base }, choices)
      : proposeDrill(stack, facts, choices));
    return { ...proposal, notes: [...proposal.outside, ...proposal.notes] };
  });
}

/** The profile of the job's service is no question: the drill starts that service itself. */
function withoutJob(stack: StackFacts, job: readonly string[] = []): StackFacts {
  const ofJob = job.map((one) => findJobService(one, stack)?.service);
  return { ...stack, services: stack.services.filter((one) => !ofJob.includes(one)) };
}
