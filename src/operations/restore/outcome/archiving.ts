// What is left to do about servers that archive their log, and about a trial.
import { queryDatabase } from '../../../databases/query.ts';
import { runsSql } from '../../../databases/recognise.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import { seconds } from '../../../support/clock.ts';
import { type Archiver, continuesArchive, listArchivers } from '../../../restorer/plan/archiving.ts';
import type { RestoreRequest } from '../../../restorer/plan/request.ts';
import type { Task } from '../../../restorer/plan/missing-nodes.ts';

const PATIENCE = seconds(30);

/** Queries the restored servers. One that does not answer has failed a check already. */
export async function listArchivingNow(request: RestoreRequest, swarm: Swarm): Promise<Archiver[]> {
  const found = listArchivers(request).map(async (one) => {
    const { service, archiving } = one;
    if (!runsSql(service)) return [];
    const server = { kind: service.database, swarm, service: service.fullName, limit: PATIENCE };
    return (await queryDatabase(server, archiving.query).catch(() => 'off')) === 'off' ? [] : [one];
  });
  return (await Promise.all(found)).flat();
}

export const adviseOnArchiving = (request: RestoreRequest, archiving: readonly Archiver[]): Task[] =>
  archiving.map(({ service, archiving: { words } }) => {
    const { name } = service;
    if (request.purpose === 'trial')
      return {
        text: `Stop ${name} now. A script starts it with options of its own, so it ${words.archives} in spite of --trial. Then check production's repository with a drill.`,
        commands: [],
      };
    const why = continuesArchive(request, service)
      ? 'It archives on a new timeline now, and until then every recovery depends on the backups of the old one.'
      : 'It does not continue the old archive, so give it an empty archive or a new stanza first.';
    return { text: `Take a new base backup of ${name}. ${why}`, commands: [] };
  });

export const AFTER_TRIAL: readonly Task[] = [
  'This is a trial. Check the application, and do not start the services that wait: they would write to the backups of production.',
  'Remove the trial with its data when you are done. To let this machine take the place of production instead, restore again with --replace-production --set-aside: the servers of a trial never archive.',
].map((text) => ({ text, commands: [] }));
