// What `init` notices and no line of the drill says: what the backup has and the drill does not use, and what the backup job leaves out.
import type { StackFacts } from '../../project/compose/facts.ts';
import { isFields } from '../../project/compose/raw.ts';
import { primariesOf } from '../../pipeline/locate/search/dump-jobs.ts';
import type { Sources } from '../../pipeline/locate/search/sources.ts';
import type { Entry } from './drill-text.ts';

const ADD_OPTIONS =
  'procedures, functions and events are not backed up. Add `--routines --triggers --events` to the dump command';

/** Returns one sentence each. */
export function noteGaps(stack: StackFacts, restored: readonly Entry[], sources: Sources): string[] {
  const unused = sources.unusedBy?.(restored.flatMap(({ value }) => textsIn(value))) ?? [];
  const ofDumps = primariesOf(stack).flatMap((server) => {
    const { lacksOptions = [] } = sources.dumpOf(server) ?? {};
    return lacksOptions.length > 0
      ? `the dump of ${server.name} was made without ${lacksOptions.join(' and ')}: ${ADD_OPTIONS}`
      : [];
  });
  const ofJobs = stack.services
    .filter(
      ({ run }) =>
        /\b(?:mysqldump|mariadb-dump)\s/.test(run) && !/--routines|\s-\w*R|--defaults|\$\{?\w*OPT/.test(run),
    )
    .map(({ name }) => `${name} dumps without --routines: ${ADD_OPTIONS}`);
  return [
    ...unused.map(
      (path) =>
        `the backup also has ${path}, and no restore target covers it. Add it to \`restore\`, or with the reason to \`unused\``,
    ),
    ...(ofDumps.length > 0 ? ofDumps : ofJobs),
  ];
}

const textsIn = (value: unknown): string[] =>
  typeof value === 'string' ? [value] : isFields(value) ? Object.values(value).flatMap(textsIn) : [];
