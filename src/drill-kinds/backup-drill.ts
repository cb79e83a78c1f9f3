// Turns a drill file, or a call of `backupDrill()`, into a drill of a stored backup or into the drills of a backup job.
import { callingFile } from '../drill/drill.ts';
import type { Drill } from '../drill/plan.ts';
import { DEFAULT_TAGS, type Tag } from '../drill/tags.ts';
import type { Topology } from '../lab/swarm/name-nodes.ts';
import { usage } from '../support/errors.ts';
import { describeOptionsError, WITH_DETAILS } from '../support/schema-issues.ts';
import { BackupDrill, type BackupDrillInput } from '../project/drill-file/definition.ts';
import { readFields } from '../project/drill-file/read-fields.ts';
import { tagsOf } from '../pipeline/plan/conditions.ts';
import type { Failure, NamedAftermath } from './backup-job/failures/failure.ts';
import { declareJobDrill, type JobFunctions } from './backup-job/job-drill.ts';
import { declareStoredDrill } from './stored-backup/stored-drill.ts';
import type { Overrides } from '../project/drill-file/overrides.ts';

export { readOf } from './stored-backup/stored-drill.ts';

/**
 * The fields of a `<name>.drill.yml`. With `backup`, `seed` and `disaster` may be functions, `recover`
 * replaces the recovery, and `verify` adds checks.
 */
export type BackupDrillDefinition<A = NamedAftermath> = Omit<
  BackupDrillInput,
  'seed' | 'disaster' | 'nodes'
> &
  Pick<JobFunctions, 'verify'> & {
    readonly seed?: BackupDrillInput['seed'] | JobFunctions['seed'];
    readonly disaster?: BackupDrillInput['disaster'] | Failure<A>['disaster'];
    /** Default: that of the named failure, or `app.restore()` after a function. */
    readonly recover?: Failure<A>['recover'];
    readonly nodes?: BackupDrillInput['nodes'] & Pick<Topology, 'limitedDisks' | 'dataDisks'>;
  };

/** Returns `backupDrill()` for drills that are loaded with these overrides. */
export const createBackupDrill =
  (overrides: Overrides) =>
  <A = NamedAftermath>({
    seed,
    verify,
    disaster,
    recover,
    nodes,
    ...fields
  }: BackupDrillDefinition<A>): Promise<Drill> => {
    const file = callingFile();
    const isFunction = typeof seed === 'function';
    const { limitedDisks, dataDisks, ...numbers } = nodes ?? {};
    const parsed = BackupDrill.safeParse(
      {
        ...fields,
        ...(seed && { seed: isFunction ? [] : seed }),
        ...(disaster && { disaster: typeof disaster === 'function' ? 'total-loss' : disaster }),
        ...(nodes && { nodes: numbers }),
      },
      WITH_DETAILS,
    );
    if (!parsed.success)
      throw usage(
        `${file}: ${describeOptionsError(parsed.error)}`,
        'Correct the options of `backupDrill()`. docs/reference/drill-file.md describes all fields.',
      );
    const own = {
      verify,
      recover,
      limitedDisks,
      dataDisks,
      ...(isFunction && { seed }),
      ...(typeof disaster === 'function' && { disaster }),
    };
    if (parsed.data.backup) return declareJobDrill(file, parsed.data, own);
    if (recover ?? limitedDisks ?? dataDisks)
      throw usage(
        `${file}: the option \`${recover ? 'recover' : `nodes.${limitedDisks ? 'limitedDisks' : 'dataDisks'}`}\` works only in a drill that runs a backup job (the \`backup\` field)`,
        'Add a backup job in `backup`, or remove the option.',
      );
    if (verify)
      throw usage(
        `${file}: the option \`verify\` works only in a drill that runs a backup job (the \`backup\` field)`,
        'To use `verify`, add a backup job in `backup`. To test an existing backup instead, replace `verify` with `expect`, which lists queries, HTTP requests or commands and their expected results.',
      );
    return declareStoredDrill(file, parsed.data, overrides);
  };

/**
 * Declares a drill of a stored backup, or of the job in `backup`, in `drills/<name>.drill.ts`. Each failure
 * in `disaster` is a drill.
 * @returns the first of them
 * @throws DrillError `usage` for a field that is wrong, or a name that no compose file has
 */
export const backupDrill = createBackupDrill({});

/** Reads `drills/<name>.drill.yml`. @throws DrillError `usage` with file and line of each mistake */
export const loadDrillFile = async (file: string, overrides: Overrides = {}): Promise<Drill> =>
  declareBackupDrill(file, await readFields(file), overrides);

/**
 * Returns the tags of `drills/<name>.drill.yml`, also if a file that it names is missing here.
 * @throws as `loadDrillFile` for its fields
 */
export const readTags = async (file: string): Promise<readonly Tag[]> => {
  const written = await readFields(file);
  return written.disaster === undefined
    ? tagsOf(written)
    : [...new Set([...tagsOf(written), ...DEFAULT_TAGS])];
};

export const declareBackupDrill = (
  file: string,
  written: BackupDrill,
  overrides: Overrides = {},
): Promise<Drill> =>
  written.backup ? declareJobDrill(file, written) : declareStoredDrill(file, written, overrides);
