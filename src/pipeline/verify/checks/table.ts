// The one list of the checks of a restored backup. A drill file, a TypeScript drill and `swarm-drill restore` all run every row, in this
// order, unless the row gives a reason for an exemption.
import { DATABASE_RULES } from '../../../model/check-kinds.ts';
import { dataCanBeUsed, noDatabaseIsNew, passwordsAreRight, servicesWork } from './application.ts';
import { backupIsRecent } from './backup-age.ts';
import { hasAllOfBefore, hasAllWithoutLoading } from './changes.ts';
import { checksOfAnswers, checksOfRestore } from './checks.ts';
import { databasesHaveRows } from './copied-databases.ts';
import { copiesAreConsistent } from './copy-consistent.ts';
import { storesHaveData } from './counted-stores.ts';
import { databasesAreIntact } from './database-integrity.ts';
import { dumpsAreRenewed } from './dump-renewed.ts';
import { everyPlaceHasEntry } from './every-place.ts';
import { filesCanBeUsed } from './file-access.ts';
import { filesSurvive } from './files-survive.ts';
import { tarsAreInPlace } from './folder-of-tar.ts';
import { allDataIsRestored } from './gaps.ts';
import { lacksNothing } from './lacks-nothing.ts';
import { matchesProduction } from './matches-production.ts';
import { ownTests } from './own-tests.ts';
import { partsCameBack } from './parts.ts';
import type { CheckRow } from './row.ts';
import { frontPagesAnswer, servicesAreUp } from './services-up.ts';
import { needsData } from './without-data.ts';
import { swarmCameBack } from '../../restore/swarm/swarm-contents.ts';
import { runbookWorks } from '../../restore/runbook/check.ts';

const HAS_VERIFY = 'a TypeScript drill has no expectations; its checks are in the `verify` function';
const HAS_BASELINE = 'the drill compares every row and file with its baseline';
const IN_GAPS = '`all-data-restored` includes this check';
const NO_APPLICATION = 'the drill has no application, and its verdict says so';
const EMPTIES = 'the check restarts the services on empty volumes';

export const CHECKS: readonly CheckRow[] = [
  {
    kind: 'swarm-of-file',
    stage: 'data',
    make: ({ session, found }) => (found.swarm ? [swarmCameBack(session.swarm, found.swarm.manifest)] : []),
    rule: ['pipeline/restore/swarm/swarm-contents.ts', 'swarm-backup/file/manifest.ts'],
    except: {
      restore: 'the command verifies the swarm state while restoring it, and may use an existing swarm',
    },
  },
  {
    kind: 'runbook-works',
    stage: 'data',
    make: ({ runbook }) => (runbook ? [runbookWorks(runbook)] : []),
    rule: [
      'pipeline/restore/runbook/check.ts',
      'pipeline/restore/runbook/limits.ts',
      'pipeline/restore/runbook/judge.ts',
    ],
    writes: 'if the runbook fails, this check runs the runbook a second time, which could change data',
  },
  // Early, because what is missing is the cause of most other failures.
  {
    kind: 'matches-production',
    stage: 'data',
    make: matchesProduction,
    rule: [
      'pipeline/verify/checks/matches-production.ts',
      'pipeline/verify/trends/change-finding.ts',
      'pipeline/verify/production/',
      'pipeline/verify/trends/production.ts',
      'pipeline/verify/trends/tolerance.ts',
      ...DATABASE_RULES.counts,
      ...DATABASE_RULES.storeCounts,
    ],
    except: { job: HAS_BASELINE },
  },
  {
    kind: 'backup-recent',
    stage: 'data',
    make: backupIsRecent,
    rule: [
      'pipeline/verify/checks/backup-age.ts',
      'sources/age.ts',
      'sources/copied-file.ts',
      'sources/staging-job.ts',
      'pipeline/locate/undated-copy.ts',
    ],
    except: {
      job: 'the drill uses markers to measure the age of the restored data, and compares that age with the RPO',
      typescript:
        'the drill already compares its RPA with the RPO, and the RPA is never less than the age of the backup',
    },
  },
  {
    kind: 'dump-renewed',
    stage: 'data',
    make: dumpsAreRenewed,
    rule: ['pipeline/verify/checks/dump-renewed.ts', 'pipeline/locate/same-dump.ts'],
    except: { job: 'the drill runs the job itself, and looks for its markers in the dump' },
  },
  {
    kind: 'files-arrived',
    stage: 'arrival',
    make: checksOfRestore,
    rule: ['pipeline/verify/checks/checks.ts', 'pipeline/restore/files.ts'],
  },
  {
    kind: 'dump-loaded',
    stage: 'arrival',
    make: checksOfRestore,
    rule: [
      'pipeline/verify/checks/checks.ts',
      'pipeline/restore/sign-in.ts',
      ...DATABASE_RULES.counts,
      ...DATABASE_RULES.logins,
    ],
  },
  {
    kind: 'dump-without-warning',
    stage: 'arrival',
    make: checksOfRestore,
    rule: ['pipeline/verify/checks/checks.ts'],
  },
  {
    kind: 'tool-restored',
    stage: 'arrival',
    make: checksOfRestore,
    rule: ['pipeline/verify/checks/checks.ts', 'pipeline/restore/load/'],
  },
  // Before the expectations: a file of zeros is the reason why a page fails.
  {
    kind: 'files-whole',
    stage: 'data',
    make: dataCanBeUsed,
    rule: [
      'pipeline/verify/application/findings.ts',
      'pipeline/verify/application/judge-files.ts',
      'pipeline/verify/application/lost-formats.ts',
      'pipeline/verify/application/formats/',
    ],
    except: { job: HAS_BASELINE },
  },
  {
    kind: 'rows-find-files',
    stage: 'data',
    make: dataCanBeUsed,
    rule: [
      'pipeline/verify/application/findings.ts',
      'pipeline/verify/application/rows/',
      ...DATABASE_RULES.values,
    ],
    except: { job: HAS_BASELINE },
  },
  {
    kind: 'folders-in-use',
    stage: 'data',
    make: dataCanBeUsed,
    rule: ['pipeline/verify/application/findings.ts', 'pipeline/verify/application/folders-in-use.ts'],
    except: { job: HAS_BASELINE },
  },
  {
    kind: 'expectation',
    stage: 'data',
    make: checksOfAnswers,
    rule: [
      'pipeline/verify/checks/checks.ts',
      'pipeline/verify/expect/ask.ts',
      'pipeline/verify/expect/question.ts',
      'pipeline/verify/expect/questions.ts',
      'pipeline/verify/expect/http.ts',
      ...DATABASE_RULES.queries,
    ],
    except: { typescript: HAS_VERIFY },
  },
  {
    kind: 'something-expected',
    stage: 'data',
    make: checksOfAnswers,
    rule: ['pipeline/verify/checks/checks.ts'],
    except: {
      job: HAS_BASELINE,
      typescript: HAS_VERIFY,
      dump: NO_APPLICATION,
      restore: 'the check is about the drill file, not about the data',
    },
  },
  {
    kind: 'part-arrived',
    stage: 'data',
    make: partsCameBack,
    rule: ['pipeline/verify/checks/parts.ts', 'pipeline/restore/files.ts'],
    writes: 'the check records which part was drilled, and `restore` restores all parts',
  },
  { kind: 'whole-in-time', stage: 'data', make: partsCameBack, rule: ['pipeline/verify/checks/parts.ts'] },
  {
    kind: 'copy-consistent',
    stage: 'data',
    make: copiesAreConsistent,
    rule: ['pipeline/verify/checks/copy-consistent.ts', 'databases/postgres/live-copy.ts'],
    except: { job: 'the drill watches what the job does to each database server' },
  },
  // Before the rows are counted: a count that fails does not name the damaged table.
  {
    kind: 'database-intact',
    stage: 'data',
    make: databasesAreIntact,
    rule: [
      'pipeline/verify/checks/database-integrity.ts',
      'databases/common/integrity.ts',
      'databases/postgres/integrity/',
      'databases/mariadb/check-integrity.ts',
    ],
    writes:
      'integrity checks change the database: they install an extension, or lock tables and may mark them as corrupt',
  },
  {
    kind: 'database-has-rows',
    stage: 'data',
    make: databasesHaveRows,
    rule: ['pipeline/verify/checks/copied-databases.ts', ...DATABASE_RULES.counts],
    except: { job: HAS_BASELINE },
  },
  {
    kind: 'tar-in-place',
    stage: 'arrival',
    make: tarsAreInPlace,
    rule: ['pipeline/verify/checks/folder-of-tar.ts'],
    inTypeScript: 'pass that path to `files()`',
  },
  {
    kind: 'store-has-data',
    stage: 'data',
    make: storesHaveData,
    rule: ['pipeline/verify/checks/counted-stores.ts', ...DATABASE_RULES.storeCounts],
    except: { job: HAS_BASELINE },
  },
  {
    kind: 'file-access',
    stage: 'data',
    make: filesCanBeUsed,
    rule: ['pipeline/verify/checks/file-access.ts'],
    inTypeScript: '`restoreInto` takes that as `files(path, { readOnly: true })`',
  },
  {
    kind: 'places-have-data',
    stage: 'data',
    make: lacksNothing,
    rule: ['pipeline/verify/checks/lacks-nothing.ts', 'pipeline/locate/origins/came-back-empty.ts'],
    except: { job: HAS_BASELINE },
  },
  {
    kind: 'links-lead-to-data',
    stage: 'data',
    make: lacksNothing,
    rule: ['pipeline/verify/checks/lacks-nothing.ts'],
  },
  {
    kind: 'backup-all-used',
    stage: 'data',
    make: lacksNothing,
    rule: [
      'pipeline/verify/checks/lacks-nothing.ts',
      'pipeline/locate/unused.ts',
      'pipeline/locate/newer-sibling.ts',
    ],
    except: { job: HAS_BASELINE, restore: IN_GAPS },
    inTypeScript: '`unused` is an option of the stack',
  },
  {
    kind: 'replicas-have-data',
    stage: 'data',
    make: lacksNothing,
    rule: ['pipeline/verify/checks/lacks-nothing.ts', 'pipeline/verify/checks/replicas.ts'],
    except: { job: HAS_BASELINE },
  },
  {
    kind: 'files-survive',
    stage: 'data',
    make: ({ found }) => (found.findCopies ? [filesSurvive(found.findCopies)] : []),
    rule: ['pipeline/verify/checks/files-survive.ts', 'pipeline/locate/copies/'],
    except: {
      dump: NO_APPLICATION,
      job: 'the drill uses test secrets, which need no backup',
      typescript:
        'the check is about the files that `restore` needs, and `restore` does not accept TypeScript drills',
      restore:
        'the check looks for copies of files that contain secrets, and `restore` cannot start without those files anyway',
    },
  },
  // Late, because it waits for the services. Before the test suite, which may create a database.
  {
    kind: 'no-new-database',
    stage: 'data',
    make: noDatabaseIsNew,
    rule: [
      'pipeline/verify/application/findings.ts',
      'pipeline/verify/application/new-databases.ts',
      'databases/list-tables.ts',
      ...DATABASE_RULES.values,
    ],
    inTypeScript: '`database` is an option of `dump()`',
    except: { job: HAS_BASELINE },
  },
  {
    kind: 'database-logins',
    stage: 'data',
    make: passwordsAreRight,
    rule: [
      'pipeline/verify/application/findings.ts',
      'pipeline/verify/application/database-logins.ts',
      'pipeline/deploy/logins.ts',
      'project/compose/connections.ts',
      ...DATABASE_RULES.items,
    ],
    except: { job: HAS_BASELINE, dump: NO_APPLICATION },
  },
  // After all that reads the data, and before the volumes are emptied.
  {
    kind: 'own-tests',
    stage: 'controls',
    make: ownTests,
    rule: ['pipeline/verify/checks/own-tests.ts'],
    writes: 'a test suite may change or delete data',
    except: { typescript: 'the drill has `verify` instead of `tests`' },
  },
  {
    kind: 'needs-data',
    stage: 'controls',
    make: needsData,
    rule: ['pipeline/verify/checks/without-data.ts'],
    writes: EMPTIES,
    except: { job: HAS_BASELINE, typescript: HAS_VERIFY },
  },
  {
    kind: 'services-asked',
    stage: 'controls',
    make: needsData,
    rule: ['pipeline/verify/checks/without-data.ts'],
    except: {
      job: HAS_BASELINE,
      typescript: HAS_VERIFY,
      restore: 'the check needs the result of `needs-data`',
    },
  },
  {
    kind: 'places-have-entries',
    stage: 'controls',
    make: (restored) => [everyPlaceHasEntry(restored)],
    rule: ['pipeline/verify/checks/every-place.ts', 'pipeline/locate/origins/find-origins.ts'],
    except: {
      dump: NO_APPLICATION,
      job: HAS_BASELINE,
      typescript:
        'the drill does not have to restore data that survived its disaster; `checks(baseline)` compares every mount',
      restore: IN_GAPS,
    },
  },
  {
    kind: 'all-data-restored',
    stage: 'data',
    make: allDataIsRestored,
    rule: ['pipeline/verify/checks/gaps.ts'],
    except: {
      job: HAS_BASELINE,
      yaml: '`places-have-entries` and `backup-all-used` cover the services that the drill starts',
      typescript: '`backup-all-used` and `checks(baseline)` make the same comparison',
    },
  },
  // Late: the dump of an earlier backup may replace the data.
  {
    kind: 'has-all',
    stage: 'controls',
    make: hasAllOfBefore,
    rule: [
      'pipeline/verify/checks/changes.ts',
      'pipeline/verify/trends/change-facts.ts',
      'pipeline/verify/trends/change-finding.ts',
      'pipeline/verify/trends/series.ts',
      'pipeline/verify/trends/standing.ts',
      'pipeline/verify/trends/count-files.ts',
      'pipeline/verify/checks/earlier.ts',
      'pipeline/verify/checks/count-further.ts',
      'pipeline/verify/trends/compare.ts',
      'pipeline/verify/trends/judge.ts',
      'pipeline/verify/trends/gone.ts',
      'pipeline/verify/trends/settle.ts',
      'pipeline/verify/trends/production.ts',
      'pipeline/verify/trends/tolerance.ts',
      'pipeline/verify/trends/deleted-together.ts',
      'pipeline/verify/trends/retention.ts',
      'pipeline/verify/checks/lost-backups.ts',
      ...DATABASE_RULES.counts,
      ...DATABASE_RULES.storeCounts,
    ],
    writes: 'the check loads an earlier dump, and updates the history of the drill',
    readOnly: hasAllWithoutLoading,
    except: { job: HAS_BASELINE },
  },
  // Last, to notice a service that exits during the other checks. They look earlier if one of those empties the volumes.
  {
    kind: 'services-run',
    stage: 'controls',
    make: servicesWork,
    rule: [
      'pipeline/verify/application/findings.ts',
      'pipeline/verify/checks/services-up.ts',
      'pipeline/verify/application/services/',
    ],
    writes: EMPTIES,
    readOnly: servicesAreUp,
    except: { dump: NO_APPLICATION },
  },
  {
    kind: 'application-answers',
    stage: 'controls',
    make: servicesWork,
    rule: [
      'pipeline/verify/application/findings.ts',
      'pipeline/verify/checks/services-up.ts',
      'pipeline/verify/application/services/',
    ],
    writes: 'the check follows links on the pages of the application, and such a request may change data',
    readOnly: frontPagesAnswer,
    except: { job: HAS_BASELINE, dump: NO_APPLICATION },
  },
];
