// Finds the drills that the recovery plan of one project is built from.
import { relative } from 'node:path';
import { type DeclaredJob, jobOf } from '../../drill-kinds/backup-job/job-drill.ts';
import { readOf } from '../../drill-kinds/stored-backup/stored-drill.ts';
import type { Drill } from '../../drill/plan.ts';
import type { ReadDrill } from '../../pipeline/plan/read-drill.ts';
import { isWithin } from '../../project/mounts/project.ts';
import { hintOf, reasonOf, usage } from '../../support/errors.ts';
import { PROJECT } from '../../support/project.ts';

export interface FailureDrill extends DeclaredJob {
  readonly drill: Drill;
}

export interface StoredDrill {
  readonly drill: Drill;
  readonly read: ReadDrill;
}

export interface Project {
  /** Of its stacks, or its Compose projects. */
  readonly name: string;
  readonly failures: readonly [FailureDrill, ...FailureDrill[]];
  /** The drill that `restore` takes. */
  readonly stored: StoredDrill | undefined;
  /** The drills that can't be loaded, and may belong to it. */
  readonly unloaded: readonly { readonly name: string; readonly reason: string }[];
}

/** @param wanted the name of a stack or Compose project @throws DrillError `usage` unless that selects one project */
export function findProject(drills: readonly Drill[], wanted: string | undefined): Project {
  const jobs = drills.flatMap((drill) => [jobOf(drill) ?? []].flat().map((job) => ({ ...job, drill })));
  // The drill with the most nodes is the closest to production.
  jobs.sort((a, b) => b.job.read.nodes.nodes.length - a.job.read.nodes.nodes.length);
  const projects = [...Map.groupBy(jobs, ({ job }) => namesOf(job.read).join(', '))];
  const matching = projects.filter(([names]) => wanted === undefined || names.split(', ').includes(wanted));
  const [name = '', [first, ...others] = []] =
    matching.find(([names]) => names === wanted) ?? matching[0] ?? [];
  if (projects.length === 0) throw withoutJob(drills);
  if (!first || (matching.length > 1 && name !== wanted))
    throw usage(
      wanted === undefined
        ? 'each project has a plan of its own'
        : `--project ${wanted} does not select one project`,
      `Pass --project with one of these: ${projects.map(([names]) => names).join('; ')}.`,
    );
  const read = drills.map((drill) => ({ drill, read: tryToRead(drill) }));
  const stored = read.filter(
    (one): one is StoredDrill => isRead(one.read) && covers(one.read, first.job.read),
  );
  return {
    name,
    failures: [first, ...others],
    stored: stored.find(({ drill }) => drill.plan.isRestorable) ?? stored[0],
    unloaded: read.flatMap((one) =>
      one.read instanceof Error ? { name: one.drill.name, reason: reasonOf(one.read) } : [],
    ),
  };
}

export const shownPath = (path: string): string => (isWithin(path, PROJECT) ? relative(PROJECT, path) : path);

const namesOf = ({ knownStacks }: ReadDrill): string[] => knownStacks.map(({ name }) => name).sort();
const isRead = (read: ReadDrill | Error | undefined): read is ReadDrill =>
  read !== undefined && !(read instanceof Error);

const covers = (stored: ReadDrill, job: ReadDrill): boolean =>
  job.stacks.every(({ name, files: [file] }) =>
    stored.knownStacks.some((one) => one.name === name || one.files[0] === file),
  );

function tryToRead(drill: Drill): ReadDrill | Error | undefined {
  try {
    return drill.mistake ?? readOf(drill);
  } catch (error) {
    return error as Error;
  }
}

function withoutJob(drills: readonly Drill[]): Error {
  const broken = drills.find(({ mistake }) => mistake);
  return broken
    ? usage(
        `the drill ${broken.name} can't be loaded: ${reasonOf(broken.mistake)}`,
        hintOf(broken.mistake) ?? 'Correct its file.',
      )
    : usage(
        'a recovery plan needs a drill of your backup job, and this project has none',
        'Write one with `swarm-drill init <compose file> --job <script or service>`, and run it. See docs/guides/2-backup-job.md.',
      );
}
