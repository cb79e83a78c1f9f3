// What every check of a restored stack gets.
import type { Remembering } from '../application/findings.ts';
import type { Before } from '../application/services/seen.ts';
import type { Volume } from '../../../lab/containers/volume.ts';
import type { Counted } from '../../../model/contents.ts';
import type { Finding } from '../../../model/finding.ts';
import { monotonic, type Seconds } from '../../../support/clock.ts';
import { isUpgrade } from '../../../project/drill-file/other-images.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import type { Session } from '../../deploy/session.ts';
import type { BackupDrill } from '../../../project/drill-file/definition.ts';
import type { Target } from '../../../project/drill-file/targets.ts';
import type { Answered } from '../expect/ask.ts';
import type { Question } from '../expect/question.ts';
import type { FoundInStores } from '../../restore/restore-stacks.ts';
import type { RestoredData } from '../../restore/restored-data.ts';
import type { FollowedRunbook } from '../../restore/runbook/follow-runbook.ts';

/** A gap that the drill declares `empty` does not change the result. */
export type JudgedGap =
  { readonly isDeclared: true } | { readonly isDeclared: false; readonly finding: Finding };

/** The stacks with their restored data. */
export interface Filled {
  readonly session: Session;
  readonly drill: Pick<BackupDrill, 'restore' | 'unused' | 'manifest' | 'rto' | 'rpo' | 'backup' | 'tests'>;
  readonly targets: readonly Target[];
  readonly found: Omit<FoundInStores, 'ofProject' | 'missingEntries' | 'remarks'>;
  readonly data: RestoredData;
  /** Set if the user's own runbook has restored them. */
  readonly runbook?: FollowedRunbook | undefined;
  /** In an upgrade rehearsal, each database before the application started: servers by their full names. */
  readonly countedBefore?: ReadonlyMap<string, Counted | Error>;
  /** How long it took to restore them. */
  readonly seconds: number;
  /** Set by a TypeScript drill, which may have restored only these. Checks must leave its other data in place. */
  readonly replaced?: { readonly mounts: readonly Volume[]; readonly servers: readonly ServiceFacts[] };
  /** Whether `restore --only` has restored only some of the drill's targets. */
  readonly isPartial?: boolean;
  /** Data that the plan of a real restore has found, and does not restore. */
  readonly gaps?: readonly JudgedGap[];
}

/** The same after their services were started, with what these answered. */
export interface RestoredStacks extends Filled {
  /** Since when services may have written to the data, if that is before `startedAt`. */
  readonly releasedAt?: number;
  /** When the last services were let start, on the monotonic clock. */
  readonly startedAt: number;
  readonly questions: readonly Question[];
  /** Empty until they were asked. */
  readonly answers: Answered[];
  /** Full names of services that have answered the drill itself. */
  readonly queried?: readonly string[];
  /** Whether a service or a port has started in the lab before, such as on the empty volumes of a job drill. */
  readonly canStart?: (key: string) => Before;
  /** Of what the questions are asked. */
  readonly asked: Session;
  /** Since when the stacks run on empty volumes, on the monotonic clock; undefined while they have their data. */
  readonly state: { emptySince?: number | undefined };
  /** By the name of their volume, databases that started with restored files. Empty until then. */
  readonly servers: Map<string, Counted>;
}

export interface CheckContext {
  readonly drillFile: string;
  /** The directory of all runs, which has the history of earlier backups; undefined: nothing is read or kept. */
  readonly reports: string | undefined;
  /** Replaces the RPO of the drill file. */
  readonly rpo?: Seconds | undefined;
  /** Whether the user named the dump on the command line. */
  readonly isGivenDump?: boolean | undefined;
  /** Whether checks may empty the volumes. Default true. */
  readonly mayDestroy?: boolean | undefined;
  /** Whether advice has to use the syntax of a TypeScript drill. Default false. */
  readonly isTypeScript?: boolean | undefined;
  /** Whether the drill has only dumps, and no compose file. Default false. */
  readonly isDumpAlone?: boolean | undefined;
  /** Whether `swarm-drill restore` runs the checks. They then read the history in `reports`, and add nothing to it. Default false. */
  readonly isRealRestore?: boolean | undefined;
  /** Returns other stacks to empty instead. */
  readonly spare?: (() => Promise<RestoredStacks>) | undefined;
}

/** Returns the stacks as started just now, before any query. */
export const newRestored = (filled: Filled): RestoredStacks => ({
  ...filled,
  startedAt: monotonic(),
  asked: filled.session,
  questions: [],
  answers: [],
  state: {},
  servers: new Map(),
});

/** Returns the full names of the services that an expectation has queried. */
export const answeringServices = ({
  answers,
  queried = [],
}: Pick<RestoredStacks, 'answers' | 'queried'>): Set<string> =>
  new Set([
    ...queried,
    ...answers.flatMap(({ question }) => question.services.map(({ fullName }) => fullName)),
  ]);

export const remembering = (
  { found, session }: RestoredStacks,
  { drillFile, reports, isRealRestore = false }: CheckContext,
): Remembering => ({
  drillFile,
  reports: found.ordinaryRuns ?? reports,
  isAside: found.at !== undefined || isRealRestore,
  isUpgrade: isUpgrade(session),
});
